// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.group.GroupRequest;
import io.tidemark.engine.group.KafkaGroupRequest;
import io.tidemark.security.FairShare;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PendingRequestsTest {
    private static final GroupRequest LARGE_SYNC = new KafkaGroupRequest.Sync(
            "g",
            new KafkaGroupRequest.Identity("m", "", 1),
            null,
            null,
            Map.of("m", ByteString.copyFrom(new byte[2_000])));

    private final PendingRequests pending = new PendingRequests(1_000);

    @Test
    void aQueuedLargeRequestKeepsOutOnlyLargeOnes() {
        assertThat(pending.admit(FairShare.EXEMPT, LARGE_SYNC)).isNotNull();
        assertThat(pending.admit(FairShare.EXEMPT, LARGE_SYNC)).isNull();
        assertThat(pending.admit(FairShare.EXEMPT, new GroupRequest.Describe("g")))
                .isNotNull();
    }

    @Test
    void aSyncThatWaitsForItsLeaderReturnsItsBytesOnce() {
        var waiting = requireNonNull(pending.admit(FairShare.EXEMPT, LARGE_SYNC));
        waiting.onHandled();
        assertThat(pending.admit(FairShare.EXEMPT, LARGE_SYNC)).isNotNull();
        waiting.onAnswered();
        assertThat(pending.admit(FairShare.EXEMPT, LARGE_SYNC)).isNull();
    }

    @Test
    void oneUserLeavesRoomInNumberAndSizeAndGetsItsShareBack() {
        PendingRequests shared = new PendingRequests(100_000);
        for (GroupRequest request : List.of(LARGE_SYNC, new GroupRequest.Describe("g"))) {
            var admitted = Stream.generate(() -> shared.admit("greedy", request))
                    .takeWhile(Objects::nonNull)
                    .toList();
            assertThat(admitted).hasSizeBetween(35, PendingRequests.REQUESTS_MAX * 9 / 10);
            assertThat(shared.admit("tenant", request)).isNotNull();
            assertThat(shared.admit("tenant", request)).isNotNull();

            admitted.forEach(charge -> requireNonNull(charge).onAnswered());
            assertThat(shared.admit("greedy", request)).isNotNull();
        }
    }
}
