// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.group.GroupRequest;
import io.tidemark.engine.group.KafkaGroupRequest;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PendingGroupRequestsTest {
    private static final GroupRequest LARGE_SYNC = new KafkaGroupRequest.Sync(
            "g",
            new KafkaGroupRequest.Identity("m", "", 1),
            null,
            null,
            Map.of("m", ByteString.copyFrom(new byte[2_000])));

    private final PendingGroupRequests pending = new PendingGroupRequests(1_000);

    @Test
    void aQueuedLargeRequestKeepsOutOnlyLargeOnes() {
        assertThat(pending.admit(LARGE_SYNC)).isNotNull();
        assertThat(pending.admit(LARGE_SYNC)).isNull();
        assertThat(pending.admit(new GroupRequest.Describe("g"))).isNotNull();
    }

    @Test
    void aSyncThatWaitsForItsLeaderReturnsItsBytesOnce() {
        var waiting = requireNonNull(pending.admit(LARGE_SYNC));
        waiting.onHandled();
        assertThat(pending.admit(LARGE_SYNC)).isNotNull();
        waiting.onAnswered();
        assertThat(pending.admit(LARGE_SYNC)).isNull();
    }
}
