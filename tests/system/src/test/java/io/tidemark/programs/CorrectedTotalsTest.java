// SPDX-License-Identifier: Apache-2.0
package io.tidemark.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The manual's procedure for Kafka Streams after a retraction. */
@Tag("full")
@Timeout(300)
class CorrectedTotalsTest {
    @Test
    void aNewApplicationIdEndsWithTheTotalsOfTheGoodRecords(@TempDir Path directory) throws Exception {
        Installation kafka = Installation.kafka();
        kafka.compile(directory, "streams/Totals.java");
        try (NewCluster cluster = new NewCluster(directory, 1);
                Clients clients = new Clients(cluster.bootstrap(), "read_committed")) {
            clients.admin
                    .createTopics(List.of(new NewTopic("in", 2, (short) 1), new NewTopic("out", 2, (short) 1)))
                    .all()
                    .get();
            for (int i = 0; i < 60; i++) {
                boolean isBad = i % 3 == 1;
                String key = i == 1 ? "onlyBad" : "k" + i % 2;
                ProducerRecord<String, String> record = new ProducerRecord<>("in", key, isBad ? "100" : "1");
                record.headers().add("version", (isBad ? "bad" : "good").getBytes(StandardCharsets.UTF_8));
                clients.producer.send(record).get();
            }
            try (Program first = kafka.start(directory, "Totals", cluster.bootstrap(), "billing")) {
                first.await(() ->
                        assertThat(totals(clients)).isEqualTo(Map.of("k0", "1020", "k1", "920", "onlyBad", "100")));
            }

            assertThat(retract(cluster, directory, "in --header version=bad")).isZero();

            try (Program second = kafka.start(directory, "Totals", cluster.bootstrap(), "billing-2")) {
                second.await(
                        () -> assertThat(totals(clients)).isEqualTo(Map.of("k0", "20", "k1", "20", "onlyBad", "100")));

                assertThat(retract(cluster, directory, "out --key onlyBad"))
                        .as("splits a transaction")
                        .isOne();
                assertThat(retract(cluster, directory, "out --key onlyBad --allow-partial-transactions"))
                        .isZero();
                assertThat(totals(clients)).isEqualTo(Map.of("k0", "20", "k1", "20"));
            }
        }
    }

    /** Returns the exit code. */
    private static int retract(NewCluster cluster, Path directory, String selection) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("tidemark.home"), "tidemark").toString());
        command.addAll(List.of(("topic retract " + selection + " --reason x --yes --cluster").split(" ")));
        command.add(cluster.directory());
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("retract.out").toFile())
                .start()
                .waitFor();
    }

    private static Map<String, String> totals(Clients clients) {
        Map<String, String> totals = new HashMap<>();
        clients.records("out").forEach(record -> totals.put(record.key(), record.value()));
        return totals;
    }
}
