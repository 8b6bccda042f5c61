// SPDX-License-Identifier: Apache-2.0
package workers;

import java.util.Map;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ShareKafkaListenerContainerFactory;
import org.springframework.kafka.core.DefaultShareConsumerFactory;
import org.springframework.kafka.core.KafkaTemplate;

/** Works off "jobs" in a share group, and writes each to "done". A job that ends in 0 fails. */
@SpringBootApplication
public class Workers {
    private final KafkaTemplate<Object, Object> template;

    Workers(KafkaTemplate<Object, Object> template) {
        this.template = template;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Workers.class, arguments);
    }

    @Bean
    static ShareKafkaListenerContainerFactory<String, String> queues(
            @Value("${spring.kafka.bootstrap-servers}") String bootstrap) {
        return new ShareKafkaListenerContainerFactory<>(new DefaultShareConsumerFactory<>(
                Map.of("bootstrap.servers", bootstrap), StringDeserializer::new, StringDeserializer::new));
    }

    @KafkaListener(topics = "jobs", groupId = "workers", containerFactory = "queues", concurrency = "3")
    public void work(String job) {
        if (job.endsWith("0")) {
            throw new IllegalArgumentException("cannot do " + job);
        }
        template.send("done", job).join();
    }
}
