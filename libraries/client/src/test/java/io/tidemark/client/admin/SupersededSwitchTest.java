// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_BACK;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_SWITCHED_OVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILBACK;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_SWITCHOVER;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class SupersededSwitchTest {
    @Test
    void aSwitchoverThatEndsInAFailoverIsNoSuccess() {
        MirrorAdmin.requireNotSuperseded("dr", MIRROR_SWITCH_SWITCHOVER, MIRROR_PHASE_SWITCHED_OVER);
        MirrorAdmin.requireNotSuperseded("dr", MIRROR_SWITCH_FAILOVER, MIRROR_PHASE_FAILED_OVER);
        MirrorAdmin.requireNotSuperseded("dr", MIRROR_SWITCH_FAILBACK, MIRROR_PHASE_FAILED_BACK);
        assertThatThrownBy(() ->
                        MirrorAdmin.requireNotSuperseded("dr", MIRROR_SWITCH_SWITCHOVER, MIRROR_PHASE_FAILED_OVER))
                .hasMessageContaining("only on the old source");
    }
}
