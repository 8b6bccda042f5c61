// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.group.ClassicSettings;
import io.tidemark.engine.group.GroupReply;
import io.tidemark.engine.group.GroupRequest;
import io.tidemark.engine.group.GroupSettings;
import io.tidemark.engine.group.KafkaGroupRequest;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.runtime.coordinator.GroupHost;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The group host is never started, so no tick tells it of new topics. */
@Timeout(60)
class FreshTopicsTest {
    private static final PartitionImage HERE = TestCluster.partition(1, 0, 0, List.of(1));
    private static final TopicImage OFFSETS =
            new TopicImage(new UUID(8, 8), OffsetsTopic.NAME, List.of(HERE), new TreeMap<>());

    @Test
    void aMemberThatJoinsRightAfterItsTopicWasCreatedGetsThePartitionsInItsFirstResponse(@TempDir Path directory)
            throws Exception {
        RecordingMetadata metadata = new RecordingMetadata();
        metadata.image = TestCluster.image(21, OFFSETS);
        try (SteppedBroker broker =
                new SteppedBroker(directory, new MemoryLimits(16 << 20, 16 << 20), Authorizer.ALLOW_ALL)) {
            broker.apply(metadata.image);
            GroupHost host = new GroupHost(
                    new GroupHost.Settings(
                            new GroupSettings(3_000, 500, 1_000_000, 100, 1 << 20, ClassicSettings.DEFAULTS),
                            1,
                            1,
                            OffsetsTopic.MIN_INSYNC_REPLICAS),
                    1,
                    metadata,
                    broker.path().directory(),
                    Executors.newSingleThreadScheduledExecutor(),
                    new ManualClock());
            try {
                host.onImage(ClusterImage.EMPTY, metadata.image, ClusterDelta.empty(20, 21));
                GroupReply early;
                do {
                    early = call(broker, host, join("early"));
                } while (early instanceof GroupReply.Failed);
                assertThat(((GroupReply.Reconciled) early).assignment()).isEmpty();

                metadata.image = TestCluster.image(22, OFFSETS, TestCluster.topic(HERE));

                assertThat(((GroupReply.Reconciled) call(broker, host, join("prompt"))).assignment())
                        .containsExactly(new PartitionKey(TestCluster.TOPIC_ID, 0));
            } finally {
                host.stop();
            }
        }
    }

    private static GroupReply call(SteppedBroker broker, GroupHost host, GroupRequest request) throws Exception {
        CompletableFuture<GroupReply> reply = new CompletableFuture<>();
        host.request(request, reply::complete);
        while (!reply.isDone() && !Thread.currentThread().isInterrupted()) {
            broker.run();
        }
        return reply.get();
    }

    private static GroupRequest join(String groupId) {
        return new KafkaGroupRequest.ConsumerHeartbeat(
                groupId,
                new KafkaGroupRequest.Identity("m", "", 0),
                new KafkaGroupRequest.MemberUpdate("", "", null, 60_000, new TreeSet<>(Set.of("orders")), null, null),
                new TreeSet<>(),
                regex -> name -> false);
    }
}
