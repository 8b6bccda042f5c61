// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.text.Times;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores of an old source to the times around a failover, of which it learns later. */
class RestoreOutageTest {
    private final SourceModel source = new SourceModel(1);
    private final SourceModel.Topic orders = source.create("orders", 2);
    private final long failoverMs;
    private final long outageMs;

    RestoreOutageTest() {
        orders.write(1, 1);
        orders.write(0, 2);
        source.backUp();
        failoverMs = source.nowMs();
        outageMs = source.backUp();
    }

    @Test
    void everyTimeFromTheFailoverOnIsInexactUntilTheFailback() {
        fence(failoverMs);
        long fencedMs = source.backUp();

        assertThat(omissions(failoverMs - 1)).isEmpty();
        for (long timeMs : List.of(failoverMs, outageMs, fencedMs)) {
            assertInexact(timeMs, failoverMs);
        }
    }

    @Test
    void aWriteThatTheOldSourceAcceptedOnItsReturnProvesNothing() {
        orders.write(0, 3);
        orders.write(1, 4);
        fence(failoverMs);
        source.backUp();

        assertInexact(outageMs, failoverMs);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailbackEndsTheDoubtWhetherOrNotABackupSawTheFence(boolean seen) {
        fence(failoverMs);
        if (seen) {
            source.backUp();
        }
        orders.fencedSinceMs = null;
        long laterMs = source.backUp();

        assertThat(omissions(failoverMs - 1)).isEmpty();
        assertInexact(outageMs, failoverMs);
        assertThat(omissions(laterMs)).isEmpty();
    }

    @Test
    void theTimesBetweenTwoFailoversAreExact() {
        orders.failoversMs.add(failoverMs);
        long betweenMs = source.backUp();
        long secondMs = source.nowMs();
        fence(secondMs);
        source.backUp();

        assertInexact(outageMs, failoverMs);
        assertThat(omissions(betweenMs)).isEmpty();
        assertInexact(secondMs, secondMs);
    }

    @Test
    void theFailoverOfASecondStandbyDoesNotHideTheFirst() {
        orders.failoversMs.addAll(List.of(failoverMs, source.nowMs()));
        source.backUp();

        assertInexact(outageMs, failoverMs);
    }

    @Test
    void anEndedFailoverDoesNotReturnWhenTheClusterForgetsALaterOne() {
        orders.failoversMs.addAll(List.of(failoverMs, source.nowMs()));
        long healthyMs = source.backUp();
        orders.failoversMs.remove(1);
        source.backUp();

        assertThat(omissions(healthyMs)).isEmpty();
    }

    @Test
    void aListedFenceCountsAlthoughTheOtherClockIsAhead() {
        long aheadMs = source.nowMs() + 60_000;
        fence(aheadMs);

        assertInexact(source.backUp(), aheadMs);
    }

    @Test
    void aTimeBeforeTheFailoverRestoresTheOriginalAndNotTheCopyOfAFullFailback() {
        SourceModel.Topic copy = source.create("orders", 2);
        copy.write(0, 3);
        long lostMs = orders.write(0, 4);
        orders.failoversMs.add(source.nowMs());
        orders.name = "orders.diverged.1";
        source.backUp();

        assertThat(plan(RestoreOptions.defaults().withTime(lostMs)).topics())
                .filteredOn(topic -> topic.sourceName().equals("orders"))
                .extracting(topic -> topic.sourceId())
                .containsExactly(orders.id);
    }

    @Test
    void release030RefusesARepositoryWhoseFailoversItWouldDrop() {
        fence(failoverMs);
        source.backUp();

        assertThat(highestFormatVersion()).isEqualTo(4);
    }

    @Test
    void theOperatorCanAcceptIt() {
        fence(failoverMs);
        source.backUp();

        RestorePlan plan = plan(RestoreOptions.defaults().withTime(outageMs).with(RestoreOptions.Flag.ALLOW_MIRROR));

        assertThat(plan.omissions()).isEmpty();
        assertThat(plan.warnings()).anyMatch(line -> line.contains("in a failover"));
    }

    @Test
    void anUncleanElectionLeavesEarlierTimesExact() {
        orders.truncate();
        orders.write(0, 4);
        source.backUp();

        assertThat(omissions(outageMs)).isEmpty();
    }

    private void fence(long sinceMs) {
        orders.failoversMs.add(sinceMs);
        orders.fencedSinceMs = sinceMs;
    }

    private int highestFormatVersion() {
        return source.store.list("commits/", null, 1000).entries().stream()
                .mapToInt(object ->
                        ByteBuffer.wrap(source.store.get(object.key())).getInt(4))
                .max()
                .orElseThrow();
    }

    private void assertInexact(long timeMs, long sinceMs) {
        assertThat(omissions(timeMs))
                .singleElement()
                .asString()
                .contains("writes of orders in a failover at " + Times.format(sinceMs), "--allow-mirror");
    }

    private List<String> omissions(long timeMs) {
        return plan(RestoreOptions.defaults().withTime(timeMs)).omissions();
    }

    private RestorePlan plan(RestoreOptions options) {
        return Restore.prepare(source.repository(), new TargetModel(), options).plan();
    }
}
