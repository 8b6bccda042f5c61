// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static io.tidemark.simulator.simulation.TieredCluster.EAGER;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.replication.OffsetInput.Spec;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.record.RecordBatch;
import io.tidemark.simulator.simulation.TieredCluster.Partition;
import io.tidemark.simulator.simulation.cluster.Machine;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ImportRequest;
import io.tidemark.v1.ImportResponse;
import io.tidemark.v1.ProduceResponse;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicState;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tier across elections, moves, crashes, failbacks and a quorum that has lost commits. */
class TierReplicasTest {
    private static final long FOREVER_MS = 3_600_000;

    private final TieredCluster cluster = new TieredCluster();

    @Test
    void anUncleanLeaderBelowTheTiersEndReusesNoOffset() {
        Partition orders = cluster.tiered("orders", EAGER, "unclean.leader.election.enable=true");
        orders.writeUntil(10);
        cluster.stage.machines().get(2).crash(false, 8_000);
        orders.tierUntil(60);
        List<ByteBuffer> before = orders.read(0, 60);
        cluster.stage.machines().get(0).crash(false, 20_000);
        cluster.stage.machines().get(1).crash(false, 20_000);

        cluster.await("the stale replica leads", () -> orders.metadata().leader() == 2);
        orders.awaitLeader();

        assertThat(orders.write(TieredCluster.batch(-1, 0, cluster.wallMs())).getBaseOffset())
                .isEqualTo(60);
        assertThat(orders.read(0, 61)).startsWith(before.toArray(ByteBuffer[]::new));
        cluster.await("the others rejoin", () -> orders.metadata().isr().size() == 3);
    }

    @Test
    void theUploadOfALeaderThatAnUncleanElectionHasDeposedIsNeverCommitted() {
        Partition orders = cluster.tiered("orders", EAGER, "unclean.leader.election.enable=true");
        orders.moveTo(0, 1);
        orders.tierUntil(10);
        cluster.stage.machines().get(1).crash(false, 6_000);
        cluster.await("the leader is alone", () -> orders.metadata().isr().size() == 1);
        SimBroker deposed = orders.leader();
        cluster.store.afterPut(key -> {
            if (key.contains("/root-")) {
                deposed.pause();
            }
        });
        orders.writeUntil(20);
        cluster.await("the upload is written", deposed::isPaused);
        cluster.store.afterPut(key -> {});
        cluster.store.setFailureChance(1);
        cluster.await("the follower leads", () -> orders.metadata().leader() == 1);
        orders.awaitLeader();
        orders.writeUntil(30);
        List<ByteBuffer> replacements = orders.read(10, 30);

        cluster.stage.network().setImageDelay(0, 4_000_000);
        deposed.resume();
        cluster.pass(5_000);

        assertThat(orders.content().getEndOffset()).isEqualTo(10);
        cluster.store.setFailureChance(0);
        orders.awaitTiered(30);
        assertThat(orders.read(10, 30)).isEqualTo(replacements);
    }

    @Test
    void aTrimNeedsNoStoreAndSurvivesAFailover() {
        Partition orders = cluster.tiered("orders", EAGER);
        orders.tierUntil(60);
        cluster.store.setFailureChance(1);
        // Followers that have reported their local starts no longer hold up the response.
        cluster.pass(3_000);

        orders.deleteBefore(31);
        orders.failOver(FOREVER_MS);

        assertThat(orders.earliest()).isEqualTo(31);
        assertThat(orders.fetch(30, 0).getError()).isEqualTo(ErrorCode.ERROR_CODE_OFFSET_OUT_OF_RANGE);
    }

    @Test
    void aNewReplicaCopiesOnlyTheTailWithoutTheStoreAndThenLeads() {
        Partition orders = cluster.tiered("orders");
        ByteBuffer first = TieredCluster.batch(7, 0, cluster.wallMs());
        orders.write(first);
        orders.writeUntil(101);
        cluster.await("full objects are uploaded", () -> orders.content().getEndOffset() > 80);
        cluster.store.setFailureChance(1);
        cluster.pass(2_000);

        orders.moveTo(3);

        assertThat(orders.disk(3).logStartOffset()).isEqualTo(orders.content().getEndOffset());
        assertThat(orders.earliest()).isZero();
        assertThat(orders.write(first))
                .extracting(ProduceResponse::getDuplicate, ProduceResponse::getBaseOffset)
                .containsExactly(true, 0L);
        cluster.store.setFailureChance(0);
        assertThat(orders.read(0, 101)).hasSize(51);
    }

    @Test
    void aFollowerThatWasDownKeepsItsLocalRecords() {
        Partition orders = cluster.tiered("orders");
        orders.writeUntil(10);
        cluster.stage.machines().get(2).crash(false, 6_000);
        orders.writeUntil(100);

        cluster.await("it rejoins", () -> orders.metadata().isr().size() == 3);

        assertThat(orders.content().getEndOffset()).isGreaterThan(10);
        assertThat(orders.disk(2).logStartOffset()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/data-", "/root-", "/head"})
    void anIdlePartitionFinishesAnUploadWhoseLeaderWasKilledAfterWriting(String kind) {
        Partition orders = cluster.tiered("orders", "local.retention.ms=2000");
        Machine leader = orders.leader().machine();
        cluster.store.afterPut(key -> {
            if (key.contains(kind)) {
                cluster.store.afterPut(later -> {});
                leader.crash(false, 3_000);
            }
        });
        orders.writeUntil(10);

        orders.awaitTiered(10);
        orders.awaitLeader();

        assertThat(leader.startedMs())
                .as("the restart")
                .satisfiesAnyOf(ms -> assertThat(ms).isGreaterThan(3_000), ms -> assertThat(leader.broker())
                        .isNull());
        assertThat(orders.read(0, 10)).hasSize(5);
        cluster.await(
                "the leftovers are deleted", () -> cluster.tier.model.garbage().isEmpty());
    }

    @Test
    void aLeaderWithoutAStoreKeepsItsRecordsAndSaysWhy() {
        cluster.tier.attachOnly(broker -> broker.node() != 0);
        cluster.stage.machines().get(0).crash(false, 100);
        cluster.pass(3_000);
        Partition orders = cluster.tiered("orders", EAGER);
        orders.writeUntil(60);

        cluster.pass(5_000);

        assertThat(orders.metadata().leader()).isZero();
        assertThat(List.of(0, 1, 2)).allMatch(id -> orders.disk(id).logStartOffset() == 0);
        assertThat(orders.status().getError()).contains("no remote.log.storage.url");
        assertThat(orders.status().getOverdueMs()).isGreaterThan(3_000);
        assertThat(orders.status().getBacklogBytes()).isEqualTo(orders.disk(0).sizeBytes());
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(longs = {0, 20})
    void aQuorumThatLostCommitsGetsThemBackFromTheStore(long knownEndOffset) {
        cluster.stage.oracle().suspendLogInvariants();
        long beforeTheRow = cluster.image().index();
        Partition orders = cluster.tiered("orders", EAGER);
        orders.tierUntil(20);
        long staleIndex = knownEndOffset == 0 ? beforeTheRow : cluster.image().index();
        orders.tierUntil(40);
        orders.tierUntil(60);
        cluster.await(
                "the old roots are deleted", () -> cluster.tier.model.garbage().isEmpty());
        List<ByteBuffer> before = orders.read(0, 60);
        cluster.tier.stopChecking();

        List.of(0, 1, 2).forEach(id -> cluster.stage.machines().get(id).crash(false, 2_000));
        cluster.stage.quorum().rewindTables(staleIndex);
        cluster.await(
                "the root is found",
                () -> orders.content().getEndOffset() == 60
                        && !orders.content().getRootKey().isEmpty());
        orders.awaitLeader();
        orders.tierUntil(70);
        cluster.pass(3 * SimTier.DELETE_DELAY_MS);

        assertThat(orders.read(0, 70)).startsWith(before.toArray(ByteBuffer[]::new));
    }

    @Test
    void aFailbackBelowTheTiersEndReplacesTheUploadedRecords() {
        cluster.stage.oracle().suspendLogInvariants();
        Partition orders = cluster.tiered("orders", EAGER);
        orders.tierUntil(60);
        List<ByteBuffer> before = orders.read(0, 60);
        TopicAlteration.Builder change = TopicAlteration.newBuilder().setTopicId(Uuids.toBytes(orders.key.topicId()));
        cluster.submit(new TopicStateCommands.Alter(
                List.of(change.setState(TopicState.TOPIC_STATE_READ_ONLY).build())));

        ChangeMirror.Builder failback = ChangeMirror.newBuilder()
                .setName("dr")
                .addTopics(change.setState(TopicState.TOPIC_STATE_MIRROR)
                        .setOwner("copier")
                        .addForkOffsets(22)
                        .addTruncateInEpochs(orders.metadata().leaderEpoch()));
        failback.getLinkBuilder().getSpecBuilder().setName("dr");
        assertThat(cluster.submit(new TopicStateCommands.ChangeLink(failback.build()))
                        .message())
                .isEmpty();

        assertThat(orders.content().getEndOffset()).isEqualTo(22);
        orders.awaitLeader();
        ByteBuffer replacement = TieredCluster.batch(-1, 0, 1, 2, 3, 4, 5, 6);
        RecordBatch.setBaseOffset(replacement, 22);
        CompletableFuture<ImportResponse> imported = new CompletableFuture<>();
        orders.leader()
                .requests()
                .imports()
                .importBatches(
                        RequestContext.LOCAL,
                        ImportRequest.newBuilder()
                                .setTopicId(change.getTopicId())
                                .setOwner("copier")
                                .setExpectedEndOffset(22)
                                .setLogStartOffset(4)
                                .setBatches(ByteString.copyFrom(replacement))
                                .build(),
                        imported::complete);
        assertThat(cluster.await(imported).getError()).isEqualTo(ERROR_CODE_UNSPECIFIED);
        assertThat(orders.content().getStartOffset()).isEqualTo(4);
        orders.awaitTiered(28);

        List<ByteBuffer> after = orders.read(4, 28);
        assertThat(after.subList(0, 9)).isEqualTo(before.subList(2, 11));
        assertThat(after.subList(9, after.size()))
                .extracting(RecordBatch::maxTimestampMs)
                .containsExactly(6L);
        assertThat(orders.lookUp(Spec.EPOCH_END, 0).getOffset()).isEqualTo(22);
        cluster.await(
                "the voided objects are deleted",
                () -> cluster.tier.model.garbage().isEmpty());
    }
}
