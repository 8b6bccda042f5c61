// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.memory.MemoryLogStore;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.ReplicaError;
import io.tidemark.engine.runtime.read.TruncationCounter;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A log thread compares a retry with its original, and the shard responds later. */
class DuplicateCheckTest {
    private static final PartitionKey KEY = new PartitionKey(TestCluster.TOPIC_ID, 0);
    private static final Effect.CompleteProduce DUPLICATE = new Effect.CompleteProduce(1, 0, 0, 1, true, true);

    private final TruncationCounter cuts = new TruncationCounter();
    private final PartitionShard shard = new PartitionShard("test", new ManualClock(), 10, (reason, cause) -> {
        throw new AssertionError(reason, cause);
    });
    private final List<Object> responses = new ArrayList<>();

    @Test
    void aRetryThatMatchesItsOriginalIsAcknowledged() throws IOException {
        compareRetry();
        shard.runOnce();

        assertThat(responses).containsExactly(DUPLICATE);
    }

    @Test
    void aTruncationBetweenTheComparisonAndTheResponseWithholdsTheAcknowledgement() throws IOException {
        compareRetry();
        cuts.happened();
        shard.runOnce();

        assertThat(responses).containsExactly(ReplicaError.NOT_LEADER_OR_FOLLOWER);
    }

    private void compareRetry() throws IOException {
        TopicDefaults defaults = new TopicDefaults(1 << 20, 60_000, -1, -1, 1 << 20);
        LogConfig config = new TopicSettings(defaults, () -> ClusterImage.EMPTY).defaultLogConfig();
        PartitionLog log = new MemoryLogStore(System::currentTimeMillis, null)
                .open("orders", KEY.topicId(), 0, config)
                .log();
        log.append(batch(), 0);
        new DuplicateCheck(log, cuts, new LogFaults(KEY, log, shard), shard, Runnable::run, ProducerFold::new)
                .complete(DUPLICATE, new Retry(), 0);
    }

    private static ByteBuffer batch() {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        builder.producer(4, (short) 0, 0);
        builder.append(1, null, new byte[1], List.of());
        return builder.build(0, 0);
    }

    private final class Retry implements ProduceReply {
        @Override
        public ByteBuffer batch() {
            return DuplicateCheckTest.batch();
        }

        @Override
        public void completed(Effect.CompleteProduce result) {
            responses.add(result);
        }

        @Override
        public void rejected(Rejection rejection) {
            responses.add(rejection.error());
        }
    }
}
