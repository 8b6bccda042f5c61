// SPDX-License-Identifier: Apache-2.0
package shop;

import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.util.backoff.FixedBackOff;

/** Sends its arguments as orders and ships them; every tenth fails. Neither orders nor orders-dlt is declared. */
@SpringBootApplication
public class Shop {
    public static void main(String[] arguments) {
        SpringApplication.run(Shop.class, arguments);
    }

    @Bean
    NewTopic shipped() {
        return TopicBuilder.name("shipped")
                .config("segment.index.bytes", "1048576")
                .config("compression.type", "lz4")
                .build();
    }

    @Bean
    DefaultErrorHandler errors(KafkaTemplate<Object, Object> template) {
        return new DefaultErrorHandler(new DeadLetterPublishingRecoverer(template), new FixedBackOff(0, 1));
    }

    @Bean
    ApplicationRunner send(KafkaTemplate<Object, Object> template) {
        return arguments -> arguments.getNonOptionArgs().forEach(order -> template.send("orders", order));
    }

    @KafkaListener(topics = "orders", groupId = "shop")
    @SendTo("shipped")
    public String ship(String order) {
        if (order.endsWith("0")) {
            throw new IllegalArgumentException("cannot ship " + order);
        }
        return order;
    }
}
