// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import static io.tidemark.engine.replication.ReplicaFixture.assigned;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.TierBounds;
import io.tidemark.engine.tier.TierEpochs;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A follower's log is empty at offset 100, and has no epoch that shows whether it preceded an unclean election or a failback. */
class EmptyFollowerTest {
    private static final ProducerStates.Snapshot PRODUCER =
            new ProducerStates.Snapshot(7, (short) 1, List.of(new ProducerStates.Batch(0, 3, 20)), -1);

    private final ReplicaFixture follower = ReplicaFixture.over(ReplicaFixture.log(100, 100, 100));

    @Test
    void itCopiesTheLeadersRecordsBelowItsOwnStart() {
        assertThat(asksForProducers(follower.assign(afterUncleanElection()))).isTrue();

        assertThat(follower.reply(producersAt100(1, 0))).contains(new Effect.RestartLog(0, null));
        assertThat(asksForProducers(follower.truncated(0, 0))).isFalse();
    }

    @Test
    void itTakesTheLeadersProducersIfBothLogsStartAtTheSameOffset() {
        assertThat(asksForProducers(follower.assign(afterUncleanElection()))).isTrue();

        assertThat(follower.reply(producersAt100(1, 100))).contains(new Effect.RestartLog(100, List.of(PRODUCER)));
        assertThat(asksForProducers(follower.truncated(100, 100))).isFalse();
    }

    @Test
    void soDoesAFollowerThatADivergenceHasEmptied() {
        ReplicaFixture diverged = ReplicaFixture.over(ReplicaFixture.log(100, 120, 120, 3, 100));
        assertThat(asksForProducers(diverged.assign(afterUncleanElection()))).isFalse();
        diverged.replyDiverging(1, 5, 2, 110);

        assertThat(asksForProducers(diverged.truncated(100, 100))).isTrue();
        assertThat(diverged.reply(producersAt100(2, 40))).contains(new Effect.RestartLog(40, null));
    }

    @Test
    void aFollowerWithRecordsClaimsNoneAsCommittedUntilTheLeaderHasAcceptedItsLog() {
        ReplicaFixture returning = ReplicaFixture.over(ReplicaFixture.log(100, 120, 120, 3, 100));

        assertThat(fetchIn(returning.assign(afterUncleanElection())).highWatermark())
                .isZero();
        assertThat(fetchIn(returning.replyBatches(1, 5, 120)).highWatermark()).isEqualTo(120);
    }

    @Test
    void itClaimsThemInsteadOfAResetIfARecoveredTierMayLackThem() {
        ReplicaFixture returning = returningUnderRecoveredTier(90);

        List<Effect> effects = returning.reply(producersAt100(1, 0));

        assertThat(effects).noneMatch(Effect.RestartLog.class::isInstance);
        assertThat(fetchIn(effects).highWatermark()).isEqualTo(120);
    }

    @Test
    void itIsResetOnceTheRecoveredTierReachesTheLeadersDisk() {
        assertThat(returningUnderRecoveredTier(100).reply(producersAt100(1, 0)))
                .contains(new Effect.RestartLog(100, List.of(PRODUCER)));
    }

    @Test
    void aFailbackThatItWitnessesTakesItBackToTheForkEvenAsLeader() {
        follower.assign(assigned().leader(2).isr(1, 2).epochs(3, 3));

        assertThat(follower.assign(afterFailback().leader(1).isr(1, 2))).contains(new Effect.RestartLog(60, null));
    }

    @Test
    void aStartFromAfterTheFailbackSurvivesARestartAndAnElection() {
        assertThat(asksForProducers(follower.assign(afterFailback().isr(1, 2)))).isFalse();

        assertThat(follower.assign(afterFailback().leader(1).isr(1, 2).epochs(6, 6)))
                .contains(new Effect.AppendEpoch(6))
                .noneMatch(Effect.RestartLog.class::isInstance);
    }

    @Test
    void itCopiesTheLeadersRecordsIfItWasDownDuringAFailback() {
        assertThat(asksForProducers(follower.assign(afterFailback()))).isTrue();

        assertThat(follower.reply(producersAt100(1, 60))).contains(new Effect.RestartLog(60, null));
    }

    @Test
    void anEligibleReplicaAboveTheLeadersEndIsResetOnlyAfterAFailback() {
        FetchReply outOfRange = new FetchReply(
                1,
                ReplicaError.OFFSET_OUT_OF_RANGE,
                5,
                70,
                60,
                70,
                null,
                List.of(),
                ByteBuffer.allocate(0),
                List.of(),
                0);
        ReplicaFixture other = ReplicaFixture.over(ReplicaFixture.log(100, 100, 100));
        follower.assign(afterFailback().elr(1));
        other.assign(assigned().leader(2).isr(2).elr(1).epochs(5, 5));

        assertThat(follower.reply(outOfRange)).contains(new Effect.RestartLog(60, List.of()));
        assertThat(other.reply(outOfRange)).noneMatch(Effect.RestartLog.class::isInstance);
    }

    @Test
    void itKeepsItsStartIfItMayLeadOrTheElectionsWereClean() {
        for (var assignment : List.of(
                afterUncleanElection().isr(1, 2),
                afterUncleanElection().elr(1),
                afterUncleanElection().lastUnclean(-1))) {
            ReplicaFixture kept = ReplicaFixture.over(ReplicaFixture.log(100, 100, 100));

            assertThat(asksForProducers(kept.assign(assignment))).isFalse();
        }
    }

    private static ReplicaFixture.AssignmentBuilder afterUncleanElection() {
        return assigned().leader(2).isr(2).epochs(5, 5).lastUnclean(4);
    }

    /** An assignment reports a failback as an unclean election too. */
    private static ReplicaFixture.AssignmentBuilder afterFailback() {
        return afterUncleanElection().truncation(60, 4);
    }

    private static ReplicaFixture returningUnderRecoveredTier(long tierEnd) {
        ReplicaFixture returning = ReplicaFixture.over(ReplicaFixture.log(80, 120, 120, 3, 80));
        SortedMap<Integer, Long> uploaded = new TreeMap<>();
        uploaded.put(3, 0L);
        TierEpochs.inputsOf(returning.replica)
                .onBounds(new TierBounds(0, tierEnd, 0, true, uploaded, TierBounds.Phase.ON), effect -> {});
        assertThat(fetchIn(returning.assign(afterUncleanElection())).highWatermark())
                .isZero();
        return returning;
    }

    private static FetchReply producersAt100(long fetchId, long leaderLogStart) {
        FetchReply.Diverging reset = new FetchReply.Diverging(FetchReply.Diverging.UNKNOWN, 100);
        return new FetchReply(
                fetchId,
                null,
                5,
                150,
                leaderLogStart,
                150,
                reset,
                List.of(PRODUCER),
                ByteBuffer.allocate(0),
                List.of(),
                0);
    }

    private static boolean asksForProducers(List<Effect> effects) {
        return fetchIn(effects).wantsProducers();
    }

    private static Effect.SendFetch fetchIn(List<Effect> effects) {
        return effects.stream()
                .filter(Effect.SendFetch.class::isInstance)
                .map(Effect.SendFetch.class::cast)
                .findFirst()
                .orElseThrow();
    }
}
