// SPDX-License-Identifier: Apache-2.0
package io.tidemark.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(600)
class SpringKafkaTest {
    private static final int ORDERS_PER_RUN = 50;

    @TempDir
    Path directory = Path.of("");

    /** The second start compares the declared topic's configs with the cluster's, and resumes at the group's offset. */
    @Test
    void anApplicationUsesUndeclaredAndDeadLetterTopicsAcrossARestart() throws Exception {
        Installation spring = Installation.of("spring");
        spring.compile(directory, "spring/Shop.java");
        try (NewCluster cluster = new NewCluster(directory, 1);
                Clients clients = new Clients(cluster.bootstrap())) {
            Files.write(
                    directory.resolve("application.properties"),
                    List.of(
                            "spring.kafka.bootstrap-servers=" + cluster.bootstrap(),
                            "spring.kafka.consumer.auto-offset-reset=earliest",
                            "spring.kafka.admin.modify-topic-configs=true",
                            "spring.kafka.admin.fail-fast=true"));
            for (int sent : List.of(ORDERS_PER_RUN, 2 * ORDERS_PER_RUN)) {
                String[] arguments = Stream.concat(Stream.of("shop.Shop"), orders(sent - ORDERS_PER_RUN, sent))
                        .toArray(String[]::new);
                try (Program shop = spring.start(directory, arguments)) {
                    shop.await(() ->
                            assertThat(clients.committed("shop", "orders")).isEqualTo(sent));
                    shop.stop();
                }
            }

            assertThat(clients.values("shipped"))
                    .isEqualTo(orders(0, 2 * ORDERS_PER_RUN)
                            .filter(order -> !order.endsWith("0"))
                            .toList());
            assertThat(clients.values("orders-dlt"))
                    .isEqualTo(orders(0, 2 * ORDERS_PER_RUN)
                            .filter(order -> order.endsWith("0"))
                            .toList());
            assertThat(clients.records("orders-dlt")).allSatisfy(letter -> assertThat(letter.headers()
                            .lastHeader("kafka_dlt-exception-message")
                            .value())
                    .asString(StandardCharsets.UTF_8)
                    .contains("cannot ship " + letter.value()));
            assertThat(clients.overrides("shipped"))
                    .isEqualTo(Map.of("segment.index.bytes", "1048576", "compression.type", "lz4"));
        }
    }

    private static Stream<String> orders(int from, int to) {
        return IntStream.range(from, to).mapToObj(number -> "order-" + number);
    }
}
