// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.tidemark.v1.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Test;

class MetadataAccessTest {
    private static final NodeAddress ONE = new NodeAddress("one", 1);
    private static final NodeAddress TWO = new NodeAddress("two", 1);

    private final MetadataAccess access = new MetadataAccess();

    @Test
    void aRejectionCountsOnceEveryNodeAgreesAndUntilOneResponds() {
        assertThat(failsAfter(ONE, Status.UNAUTHENTICATED, 0)).isFalse();
        assertThat(failsAfter(TWO, Status.DEADLINE_EXCEEDED, 0)).isFalse();
        assertThat(failsAfter(TWO, Status.UNAUTHENTICATED, 0)).isTrue();
        access.onResponse();
        assertThat(failsAfter(ONE, Status.UNAUTHENTICATED, 0)).isFalse();
    }

    @Test
    void anUnreachableNodeOnlyDelaysARejection() {
        assertThat(failsAfter(ONE, Status.UNAUTHENTICATED, 0)).isFalse();
        assertThat(failsAfter(TWO, Status.UNAVAILABLE, 0)).isFalse();
        assertThat(failsAfter(TWO, Status.UNAVAILABLE, NodeRejections.UNREACHABLE_MS))
                .isTrue();
    }

    @Test
    void anOutageIsNoRejection() {
        for (long nowMs : List.of(0L, 60_000L)) {
            assertThat(failsAfter(ONE, Status.UNAVAILABLE, nowMs)).isFalse();
            assertThat(failsAfter(TWO, Status.UNAVAILABLE, nowMs)).isFalse();
        }
    }

    @Test
    void aDenialMustBeRepeatedAndRecent() {
        access.onTopic("t", ErrorCode.ERROR_CODE_NOT_AUTHORIZED, 0);
        assertThat(access.failure("t", MetadataAccess.CONFIRM_MS)).isNull();
        access.onTopic("t", ErrorCode.ERROR_CODE_NOT_AUTHORIZED, MetadataAccess.CONFIRM_MS);
        assertThat(access.failure("t", MetadataAccess.CONFIRM_MS)).isNotNull();
        assertThat(access.failure("other", MetadataAccess.CONFIRM_MS)).isNull();
        assertThat(access.failure("t", MetadataAccess.CONFIRM_MS + MetadataAccess.VALID_MS))
                .isNull();
    }

    private boolean failsAfter(NodeAddress node, Status status, long nowMs) {
        access.onFailure(node, CallFault.of(status), List.of(ONE, TWO), nowMs);
        return access.failure("t", nowMs) != null;
    }
}
