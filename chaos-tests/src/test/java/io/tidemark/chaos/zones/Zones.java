// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.zones;

import io.tidemark.chaos.process.ClusterSetup;
import io.tidemark.chaos.process.Storage;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.ReplicaList;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Helpers for the tests of lost zones. */
final class Zones {
    static final Duration LIMIT = Duration.ofMinutes(2);

    private Zones() {}

    /** Three nodes with default timeouts, whose files stay in {@code target/chaos-runs}. One node coordinates everything. */
    static ClusterSetup setup() throws IOException {
        Path directory = Files.createTempDirectory(Files.createDirectories(Path.of("target", "chaos-runs")), "zones-");
        Map<String, String> config =
                Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1");
        return new ClusterSetup(
                Path.of(System.getProperty("tidemark.home")), directory, 3, Storage.PLAIN, List.of(), false, config);
    }

    /** Creates a topic of one partition. */
    static void createTopic(Admin admin, String name, List<Integer> replicas) {
        admin.createTopic(
                CreateTopicRequest.newBuilder()
                        .setName(name)
                        .addAssignment(ReplicaList.newBuilder().addAllReplicas(replicas))
                        .build(),
                TopicStatus.newBuilder()
                        .setState(TopicState.TOPIC_STATE_WRITABLE)
                        .build());
    }

    static byte[] encode(long value) {
        return Long.toString(value).getBytes(StandardCharsets.UTF_8);
    }

    static long decode(byte @Nullable [] value) {
        return Long.parseLong(new String(Objects.requireNonNull(value), StandardCharsets.UTF_8));
    }
}
