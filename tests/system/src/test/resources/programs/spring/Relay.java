// SPDX-License-Identifier: Apache-2.0
package relay;

import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/** Copies "in" to "out". With a transaction id prefix, the container commits each batch together with its offsets. */
@SpringBootApplication
public class Relay {
    private final KafkaTemplate<Object, Object> template;

    Relay(KafkaTemplate<Object, Object> template) {
        this.template = template;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Relay.class, arguments);
    }

    @KafkaListener(topics = "in", groupId = "copy", batch = "true")
    public void copy(List<String> values) throws InterruptedException {
        for (String value : values) {
            template.send("out", value);
            Thread.sleep(2);
        }
    }
}
