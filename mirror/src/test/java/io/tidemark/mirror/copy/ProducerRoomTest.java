// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.mirror.source.SourceRead;
import io.tidemark.mirror.sync.producers.internal.DroppedProducers;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A copy whose target has no room for further producers. */
class ProducerRoomTest {
    private static final long HOUR_MS = 3_600_000;

    private final CopyRig rig = new CopyRig(1);
    private final ModelLog source = rig.sources.get(0);
    private final ModelLog target = rig.targets.get(0);

    ProducerRoomTest() {
        source.append(10, 10);
        rig.run(1_000);
        target.lacksProducerRoom = true;
    }

    @Test
    void noBatchLosesItsProducerBeforeTheMetadataShowsThat() {
        long copied = target.end;
        rig.quorumDown = true;
        source.append(10, 10);
        rig.run(10_000);
        rig.changeTargetLeader();
        rig.run(10_000);
        assertThat(target.end).isEqualTo(copied);
        assertThat(isReported()).isFalse();

        rig.quorumDown = false;
        rig.run(20_000);
        rig.assertCopied();
        assertThat(isReported()).isTrue();
    }

    @Test
    void theCopyWaitsOnlyOnce() {
        source.append(1, 10);
        rig.run(5_000);
        for (int i = 0; i < 60; i++) {
            source.append(1, 10);
            for (int step = 0; step < 500; step++) {
                rig.run(10);
                assertThat(rig.status().state()).isEqualTo(CopyState.COPYING);
            }
            rig.assertCopied();
        }
    }

    @Test
    void theReportOutlastsANewLeaderAndAnOutageButNotAnHourOfCopying() {
        source.append(10, 10);
        rig.run(5_000);
        rig.sourceFailure = SourceRead.Cause.UNAVAILABLE;
        rig.changeTargetLeader();
        rig.run(HOUR_MS + 60_000);
        assertThat(isReported()).isTrue();

        rig.sourceFailure = null;
        rig.run(60_000);
        assertThat(isReported()).isFalse();
    }

    private boolean isReported() {
        return DroppedProducers.isRecent(Objects.requireNonNull(rig.rows.get(0)));
    }
}
