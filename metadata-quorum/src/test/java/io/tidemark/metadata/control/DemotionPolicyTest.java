// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.metadata.control.HealthGrade.FAILED;
import static io.tidemark.metadata.control.HealthGrade.OK;
import static io.tidemark.metadata.control.HealthGrade.SLOW;
import static io.tidemark.metadata.image.Demotion.State.ISOLATED;
import static io.tidemark.metadata.image.Demotion.State.PROBATION;
import static io.tidemark.metadata.image.Demotion.State.STALLED;
import static io.tidemark.metadata.image.Demotion.State.UNREACHABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.image.Demotion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DemotionPolicyTest {
    private final HealthGrade[] storage = {OK, OK, OK};
    private final Set<Integer> silent = new TreeSet<>();
    private final List<ClusterCommand> submitted = new ArrayList<>();
    private final TestCluster cluster = DemotingTest.partition(2, 0, 1, 2);
    private DemotionPolicy policy = new DemotionPolicy(1_500);
    private BiPredicate<Integer, Integer> isCut = (from, to) -> false;
    private long nowMs;

    /** Exchanges heartbeats for a while and returns the state of broker 0. */
    private Demotion.@Nullable State after(long durationMs) {
        for (long endMs = nowMs + durationMs; nowMs < endMs; nowMs += 100) {
            int sender = (int) (nowMs / 100 % 3);
            SortedMap<Integer, HealthGrade> peers = new TreeMap<>();
            IntStream.range(0, 3)
                    .filter(peer -> peer != sender)
                    .forEach(peer -> peers.put(peer, isCut.test(sender, peer) ? FAILED : OK));
            if (!silent.contains(sender)) {
                policy.onReport(cluster.life(sender), new HealthReport(storage[sender], peers), nowMs);
            }
            for (ClusterCommand command : policy.due(cluster.image, nowMs)) {
                submitted.add(command);
                cluster.ok(command);
            }
        }
        Demotion demotion = Demotion.of(cluster.image, 0);
        return demotion == null ? null : demotion.state();
    }

    @Test
    void aDemotionLastsAsLongAsTheFaultAndARelapseDoublesTheProbation() {
        storage[0] = FAILED;
        assertThat(after(1_200)).isEqualTo(STALLED);
        storage[0] = SLOW;
        assertThat(after(60_000)).isEqualTo(STALLED);
        storage[0] = OK;
        assertThat(after(4_000)).isEqualTo(PROBATION);
        assertThat(after(13_000)).isEqualTo(PROBATION);
        assertThat(after(2_000)).isNull();
        assertThat(submitted).hasSize(3);

        storage[0] = FAILED;
        assertThat(after(300)).isEqualTo(STALLED);
        storage[0] = OK;
        assertThat(after(32_000)).isEqualTo(PROBATION);
        assertThat(after(2_000)).isNull();
    }

    @Test
    void aBrokerIsUnreachableOnlyIfNoWitnessReachesIt() {
        isCut = (from, to) -> from == 1;
        after(30_000);
        assertThat(submitted).isEmpty();
        isCut = (from, to) -> to == 0;
        assertThat(after(300)).isEqualTo(UNREACHABLE);
        isCut = (from, to) -> to == 0 || from == 0;
        assertThat(after(300)).isEqualTo(ISOLATED);
        assertThat(cluster.p0().isr()).containsExactly(1, 2);
    }

    @Test
    void aLongAppendThatHoldsUpTheListenerIsNotUnreachability() {
        storage[0] = SLOW;
        isCut = (from, to) -> to == 0;
        after(6_000);
        storage[0] = OK;
        assertThat(after(300)).isNull();
        assertThat(after(600)).isEqualTo(UNREACHABLE);
    }

    @Test
    void brokersThatStallInTurnsAreNotDemoted() {
        Arrays.fill(storage, SLOW);
        after(1_200);
        for (int turn = 0; turn < 60; turn++) {
            Arrays.fill(storage, OK);
            storage[turn % 3] = FAILED;
            after(1_200);
        }
        assertThat(submitted).isEmpty();
    }

    @Test
    void aLastingFailureIsDemotedEvenAmongSlowBrokers() {
        Arrays.fill(storage, SLOW);
        storage[0] = FAILED;
        assertThat(after(11_000)).isNull();
        assertThat(after(2_000)).isEqualTo(STALLED);
    }

    @Test
    void aBrokerThatWakesFromAPauseIsNotDemotedOnOldReports() {
        silent.add(0);
        isCut = (from, to) -> to == 0;
        after(6_000);
        silent.clear();
        after(300);
        isCut = (from, to) -> false;
        after(3_000);
        assertThat(submitted).isEmpty();
    }

    @Test
    void aNewControllerNeedsItsOwnEvidenceToLiftADemotion() {
        storage[0] = FAILED;
        after(1_200);
        policy = new DemotionPolicy(1_500);
        silent.add(0);
        assertThat(after(60_000)).isEqualTo(STALLED);
    }

    @Test
    void aStalledBrokerThatTheIsrNeededLeavesOnceItCanBeSpared() {
        cluster.alterIsr(0, 1);
        storage[0] = FAILED;
        after(1_200);
        assertThat(cluster.p0().isr()).containsExactly(0, 1);
        cluster.alterIsr(0, 1, 2);
        after(100);
        assertThat(cluster.p0().isr()).containsExactly(1, 2);
    }
}
