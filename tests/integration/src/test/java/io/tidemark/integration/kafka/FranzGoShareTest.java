// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.integration.FranzGo;
import io.tidemark.integration.Polling;
import io.tidemark.testkit.EmbeddedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The share consumer of franz-go 1.21, from {@code build/install-franz-go}. */
@Tag("full")
@Timeout(180)
class FranzGoShareTest {
    private static final int JOBS = 3_000;

    @Test
    void aWorkerAcceptsReleasesRenewsAndRejects(@TempDir Path directory) throws Exception {
        String program = FranzGo.program("share").orElseGet(() -> abort(FranzGo.MISSING));
        try (EmbeddedCluster cluster = EmbeddedCluster.of(2, Map.of("offsets.topic.num.partitions", "1"));
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.kafkaBootstrap()));
                GroupAdmin groups = GroupAdmin.create(cluster.clientConfig());
                var producer = DataClients.producer(cluster.kafkaBootstrap(), Map.of())) {
            ShareClients.create(admin, new NewTopic("jobs", 2, (short) 2));
            ShareClients.create(admin, ShareClients.forDeadLetters(new NewTopic("dlq.jobs", 1, (short) 2)));
            ShareClients.configure(admin, "jobs", "errors.deadletterqueue.topic.name", "dlq.jobs");
            ShareClients.write(producer, "jobs", 0, JOBS);
            Path output = directory.resolve("output");

            Process worker = new ProcessBuilder(program, cluster.kafkaBootstrap(), "jobs", String.valueOf(JOBS))
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                assertThat(worker.waitFor())
                        .as(
                                "%s",
                                Files.readAllLines(output).stream()
                                        .filter(line -> !line.startsWith("v"))
                                        .toList())
                        .isZero();
            } finally {
                worker.destroyForcibly();
            }

            assertThat(Files.readAllLines(output))
                    .containsExactlyInAnyOrderElementsOf(
                            Stream.concat(IntStream.range(0, JOBS).mapToObj(job -> "v" + job + "#1"), Stream.of("v1#2"))
                                    .toList());
            assertThat(ShareClients.deadLetters(cluster.kafkaBootstrap(), "dlq.jobs", 1))
                    .containsExactly("null|jobs|0|3|jobs|1|Offset rejected by client.");
            Polling.await()
                    .untilAsserted(() -> assertThat(groups.describeGroup("jobs").getOffsetsList())
                            .anyMatch(start -> start.getOffset() == JOBS));
            assertThat(groups.describeGroup("jobs").getMembersList()).isEmpty();
        }
    }
}
