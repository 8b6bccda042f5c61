// SPDX-License-Identifier: Apache-2.0
package io.tidemark.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(600)
class FlinkTest {
    private static final int PARTITIONS = 3;
    private static final int RECORDS = 6_000;
    private static final int POISON = 5_000;

    @TempDir
    Path directory = Path.of("");

    private final List<Future<?>> sent = new ArrayList<>();

    @Test
    void anAtLeastOnceJobLosesNothingToABrokerCrashAndATaskFailure() throws Exception {
        Installation flink = Installation.of("flink");
        flink.compile(directory, "flink/Copy.java");
        try (NewCluster cluster = new NewCluster(directory, 3);
                Clients clients = new Clients(cluster.bootstrap())) {
            clients.admin
                    .createTopics(List.of(new NewTopic("in", Optional.of(PARTITIONS), Optional.empty())))
                    .all()
                    .get();
            send(clients, 2_000);
            try (Program job = flink.start(directory, "Copy", cluster.bootstrap(), String.valueOf(POISON))) {
                // Flink commits offsets when a checkpoint is complete.
                job.await(() -> assertThat(clients.committed("copy", "in")).isEqualTo(2_000));
                AtomicInteger leader = new AtomicInteger();
                job.await(() -> leader.set(clients.leaderOf("out")));

                send(clients, 4_000);
                cluster.kill(leader.get());
                send(clients, RECORDS);
                for (Future<?> acknowledgement : sent) {
                    acknowledgement.get();
                }

                job.await(() -> assertThat(clients.committed("copy", "in")).isEqualTo(RECORDS));
                job.await(() -> assertThat(clients.values("out").stream()
                                .map(Integer::valueOf)
                                .distinct()
                                .sorted()
                                .toList())
                        .isEqualTo(IntStream.range(0, RECORDS).boxed().toList()));
                assertThat(directory.resolve("failed")).exists();
            }
        }
    }

    private void send(Clients clients, int end) {
        for (int number = sent.size(); number < end; number++) {
            sent.add(clients.producer.send(
                    new ProducerRecord<>("in", number % PARTITIONS, null, String.valueOf(number))));
        }
    }
}
