// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.AlterPartitions;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.Compression;
import io.tidemark.v1.Acks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker that has fallen behind does not make more work for itself, its peers or the controller. */
class OverloadedShardTest {
    private static final long LAG_MAX_MS = 10_000;

    private final SteppedBroker broker;
    private final PartitionDirectory directory;
    private final PartitionShard shard;

    OverloadedShardTest(@TempDir Path folder) throws IOException {
        broker = new SteppedBroker(folder, new MemoryLimits(96 << 20, 64 << 20), (context, permission, name) -> true);
        directory = broker.path().directory();
        shard = directory.shardFor(new PartitionKey(SteppedBroker.TOPIC_ID, 0));
    }

    @AfterEach
    void stop() throws IOException {
        broker.close();
    }

    @Test
    void leaderEpochsThatEndedWhileTheyWereQueuedAreSkipped() {
        List<Integer> applied = new ArrayList<>();
        for (int epoch = 1; epoch <= 3; epoch++) {
            broker.metadata.image = image(1, epoch);
            new AssignmentTracker(1, directory, broker.path().metrics()).activate(broker.metadata.image);
            shard.handBack(() -> applied.add(shard.hosts().get(0).replica().leaderEpoch()));
        }
        broker.run();

        assertThat(applied).containsExactly(0, 0, 3);
    }

    @Test
    void isrProposalsThatArriveWhileTheControllerIsBusyShareOneCommand() {
        for (int partition = 0; partition < SteppedBroker.PARTITIONS; partition++) {
            PartitionImage[] partitions = new PartitionImage[partition + 1];
            Arrays.fill(partitions, TestCluster.partition(1, 1, 1, List.of(1, 2, 3)));
            broker.apply(TestCluster.image(21 + partition, TestCluster.topic(partitions)));
            pass(1_000);
        }
        pass(LAG_MAX_MS);
        assertThat(broker.metadata.commands).hasSize(2);

        broker.metadata.answers.get(0).complete(CommandAnswer.ok(40));

        assertThat(broker.metadata.commands).hasSize(3);
        assertThat(((AlterPartitions) broker.metadata.commands.get(2)).proposals())
                .hasSize(SteppedBroker.PARTITIONS - 2);
    }

    @Test
    void aLeaderDoesNotBlameItsFollowersForTheTimeThatTheirFetchesSpendInItsQueue() {
        broker.apply(image(1, 1));
        broker.produce(SteppedBroker.write(0, Compression.NONE, 1, 1).toBuilder()
                .setAcks(Acks.ACKS_LEADER)
                .build());
        List<ClusterCommand> duringTheBacklog = new ArrayList<>();
        for (long queuedMs = 0; queuedMs < 2 * LAG_MAX_MS; queuedMs += 100) {
            shard.handBack(() -> broker.clock.advance(100));
        }
        shard.handBack(() -> duringTheBacklog.addAll(broker.metadata.commands));
        broker.run();
        assertThat(duringTheBacklog).isEmpty();

        pass(1_000);
        assertThat(broker.metadata.commands).isNotEmpty();
    }

    @Test
    void aLeaseThatComesAndGoesWakesNoQuietPartition() {
        pass(2_000);

        directory.onLease(BrokerLease.NONE);
        broker.run();

        assertThat(shard.hosts()).noneMatch(shard::isTicking);
    }

    @Test
    void followersBackOffFromALeaderThatKeepsFailingTheirFetches() {
        broker.apply(image(2, 1));
        for (long passedMs = 0; passedMs < 10_000; passedMs += PartitionShard.TICK_MS) {
            broker.sender.lastListener().onBroken("not ready");
            broker.run();
            broker.advance(PartitionShard.TICK_MS);
        }

        assertThat(broker.sender.opened).hasSizeBetween(10, 25);
    }

    private static ClusterImage image(int leader, int epoch) {
        return TestCluster.image(
                20 + epoch, TestCluster.topic(TestCluster.partition(leader, epoch, epoch, List.of(1, 2, 3))));
    }

    private void pass(long elapsedMs) {
        for (long passedMs = 0; passedMs < elapsedMs; passedMs += PartitionShard.REST_MS) {
            broker.advance(PartitionShard.REST_MS);
        }
    }
}
