// SPDX-License-Identifier: Apache-2.0
package io.tidemark.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.Producer;
import io.tidemark.v1.PartitionRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Broker 1 is restored to 100 of 200 acknowledged records, and starts before the intact broker 2. */
@Timeout(180)
@Tag("ci")
class RestoredDirectoryTest {
    private final SplitCluster cluster;
    private final Path backup;

    RestoredDirectoryTest(@TempDir Path directory) {
        cluster = new SplitCluster(Map.of("election.log.comparison.wait.ms", "180000"));
        backup = directory.resolve("backup");
    }

    @BeforeEach
    void writeTheFirstHundred() throws Exception {
        cluster.createTopic();
        write(0, 100);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aRollbackThatLeavesNoTraceLosesTheComparison() throws Exception {
        backUpAfter(cluster.nodes::kill);
        restore("topics");
        Files.deleteIfExists(cluster.nodes.dataDirectory(1).resolve("high-watermarks"));

        assertThat(startBroker1().getUnverifiedElrList()).containsExactly(1);
        assertNothingIsLost();
    }

    @Test
    @Tag("full")
    void aCopyTakenAfterACrashIsDetected() throws Exception {
        backUpAfter(cluster.nodes::kill);
        restore("");

        assertThat(startBroker1().getLastKnownElrList()).containsExactly(1);
        assertNothingIsLost();
    }

    @Test
    @Tag("full")
    void aCopyTakenAfterACleanShutdownIsDetected() throws Exception {
        backUpAfter(cluster.nodes::stop);
        restore("");

        assertThat(startBroker1().getLastKnownElrList()).containsExactly(1);
        assertNothingIsLost();
    }

    /** Backs broker 1 up while it is stopped, writes the second hundred, and kills both brokers. */
    private void backUpAfter(IntConsumer stop) throws Exception {
        stop.accept(1);
        copy(cluster.nodes.dataDirectory(1), backup);
        cluster.nodes.start(1);
        write(100, 200);
        cluster.nodes.kill(2);
        cluster.nodes.kill(1);
    }

    private PartitionRecord startBroker1() throws Exception {
        cluster.nodes.start(1);
        cluster.nodes.awaitReady();
        SplitCluster.await("broker 2 is fenced", () -> !partition().getIsrList().contains(2));
        assertThat(partition().getLeader()).isEqualTo(-1);
        return partition();
    }

    private void assertNothingIsLost() throws Exception {
        cluster.nodes.start(2);
        write(200, 201);
        cluster.assertHolds(201);
        assertThat(partition().getLastUncleanLeaderEpoch()).isEqualTo(-1);
    }

    private PartitionRecord partition() {
        try (Admin admin = Admin.create(cluster.clientConfig())) {
            return admin.describeTopics(List.of("orders")).get(0).getPartitions(0);
        }
    }

    private void write(int from, int to) throws Exception {
        try (Producer producer = Producer.create(cluster.clientConfig())) {
            SplitCluster.write(producer, from, to);
        }
    }

    private void restore(String part) throws IOException {
        Files.move(cluster.nodes.dataDirectory(1).resolve(part), backup.resolveSibling("replaced"));
        Files.move(backup.resolve(part), cluster.nodes.dataDirectory(1).resolve(part));
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }
}
