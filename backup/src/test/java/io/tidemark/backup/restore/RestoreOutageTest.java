// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestorePlan;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores of an old source to the times around a failover, once it has been failed back. */
class RestoreOutageTest {
    private final SourceModel source = new SourceModel(1);
    private final SourceModel.Topic orders = source.create("orders", 2);
    private final long activeMs;
    private final long outageMs;

    RestoreOutageTest() {
        orders.write(1, 1);
        orders.write(0, 2);
        activeMs = source.backUp();
        orders.write(0, 3);
        outageMs = source.backUp();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyATimeAfterTheLastAbandonedRecordIsInexact(boolean incremental) {
        if (incremental) {
            truncate();
            orders.write(0, 4);
        } else {
            orders.name = "orders.diverged.1";
        }
        long laterMs = source.backUp();

        assertThat(omissions(outageMs))
                .singleElement()
                .asString()
                .contains("no record of orders between that time and a failback", "--allow-mirror");
        assertThat(omissions(activeMs)).isEmpty();
        assertThat(omissions(laterMs)).isEmpty();
    }

    @Test
    void theOperatorCanAcceptIt() {
        truncate();
        source.backUp();

        RestorePlan plan = plan(RestoreOptions.defaults().withTime(outageMs).with(RestoreOptions.Flag.ALLOW_MIRROR));

        assertThat(plan.omissions()).isEmpty();
        assertThat(plan.warnings()).anyMatch(line -> line.contains("a failback"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRecordInALaterTimelineShowsThatTheSiteStillTookWrites(boolean incremental) {
        orders.truncate();
        orders.write(0, 4);
        source.backUp();
        if (incremental) {
            truncate();
        } else {
            orders.name = "orders.diverged.1";
        }
        source.backUp();

        assertThat(omissions(outageMs)).isEmpty();
    }

    @Test
    void anUncleanElectionLeavesEarlierTimesExact() {
        orders.truncate();
        orders.write(0, 4);
        source.backUp();

        assertThat(omissions(outageMs)).isEmpty();
    }

    @Test
    void aResyncAfterASwitchoverLeavesEarlierTimesExact() {
        orders.isMirror = true;
        source.backUp();
        orders.isMirror = false;
        orders.name = "orders.diverged.1";
        source.backUp();

        assertThat(omissions(outageMs)).isEmpty();
    }

    private void truncate() {
        orders.truncatedMs = source.nowMs();
        orders.truncate();
    }

    private List<String> omissions(long timeMs) {
        return plan(RestoreOptions.defaults().withTime(timeMs)).omissions();
    }

    private RestorePlan plan(RestoreOptions options) {
        return Restore.prepare(source.repository(), new TargetModel(), options).plan();
    }
}
