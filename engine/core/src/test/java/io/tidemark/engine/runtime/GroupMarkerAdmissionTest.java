// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.group.ClassicSettings;
import io.tidemark.engine.group.GroupReply;
import io.tidemark.engine.group.GroupRequest;
import io.tidemark.engine.group.GroupSettings;
import io.tidemark.engine.runtime.coordinator.GroupHost;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.engine.runtime.coordinator.PendingRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.Test;

class GroupMarkerAdmissionTest {
    @Test
    @SuppressWarnings("NullAway") // A host whose thread never starts needs no partitions.
    void pendingRequestsOfClientsDoNotKeepOutTheMarkerOfATransaction() {
        GroupHost host = new GroupHost(
                new GroupHost.Settings(
                        new GroupSettings(3_000, 500, 1_000_000, 100, 1 << 20, ClassicSettings.DEFAULTS),
                        1,
                        3,
                        OffsetsTopic.MIN_INSYNC_REPLICAS),
                1,
                new RecordingMetadata(),
                null,
                new ScheduledThreadPoolExecutor(1, task -> null),
                Clock.system());
        List<GroupReply> replies = new ArrayList<>();
        for (int request = 0; request <= PendingRequests.REQUESTS_MAX; request++) {
            host.request(new GroupRequest.Describe("g"), replies::add);
        }
        assertThat(replies).containsExactly(GroupHost.TOO_MANY_PENDING);

        host.request(new GroupRequest.EndTransaction("g", 1, 1, true, 0), replies::add);

        assertThat(replies).hasSize(1);
    }
}
