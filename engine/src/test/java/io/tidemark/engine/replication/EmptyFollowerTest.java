// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import static io.tidemark.engine.replication.ReplicaFixture.assigned;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.replication.internal.tier.TierBounds;
import io.tidemark.engine.replication.internal.tier.TierInputs;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A follower's log is empty at offset 100, and has no epoch that shows whether it preceded an unclean election. */
class EmptyFollowerTest {
    private static final ProducerStates.Snapshot PRODUCER =
            new ProducerStates.Snapshot(7, (short) 1, List.of(new ProducerStates.Batch(0, 3, 20)));

    private final ReplicaFixture follower = ReplicaFixture.over(ReplicaFixture.log(100, 100, 100));

    @Test
    void itCopiesTheLeadersRecordsBelowItsOwnStart() {
        assertThat(asksForProducers(follower.assign(afterUncleanElection()))).isTrue();

        assertThat(follower.reply(producersAt100(1, 0))).contains(new Effect.RestartLog(0, null));
        assertThat(asksForProducers(follower.truncated(0, 0))).isFalse();
    }

    @Test
    void itTakesTheLeadersProducersIfBothLogsStartAtTheSameOffset() {
        follower.assign(afterUncleanElection());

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
    void itClaimsThemWhileTheTierMayLackCommits() {
        ReplicaFixture returning = ReplicaFixture.over(ReplicaFixture.log(100, 120, 120, 3, 100));
        TierInputs.of(returning.replica).onBounds(new TierBounds(0, 100, 0, true, new EpochHistory()), effect -> {});

        assertThat(fetchIn(returning.assign(afterUncleanElection())).highWatermark())
                .isEqualTo(120);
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

    private static FetchReply producersAt100(long fetchId, long leaderLogStart) {
        FetchReply.Diverging reset = new FetchReply.Diverging(FetchReply.Diverging.UNKNOWN, 100);
        return new FetchReply(
                fetchId, null, 5, 150, leaderLogStart, 150, reset, List.of(PRODUCER), ByteBuffer.allocate(0));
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
