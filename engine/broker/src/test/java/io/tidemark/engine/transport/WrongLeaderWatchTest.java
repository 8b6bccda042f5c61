// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static io.tidemark.engine.transport.WrongLeaderWatch.PATIENCE_NANOS;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_LOG_OFFLINE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_LEADER_OR_FOLLOWER;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNKNOWN_LEADER_EPOCH;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ReplicaFetchResponse;
import org.junit.jupiter.api.Test;

class WrongLeaderWatchTest {
    private long nanos;
    private final WrongLeaderWatch watch = new WrongLeaderWatch(() -> nanos);

    @Test
    void aNodeThatRefusesEveryFetchForLongIsLeft() {
        assertThat(after(PATIENCE_NANOS, ERROR_CODE_UNKNOWN_LEADER_EPOCH)).isFalse();
        assertThat(after(PATIENCE_NANOS - 1, ERROR_CODE_NOT_LEADER_OR_FOLLOWER)).isFalse();
        assertThat(after(1, ERROR_CODE_UNKNOWN_LEADER_EPOCH)).isTrue();
    }

    @Test
    void aNodeThatRespondsAsTheLeaderOfAnyPartitionIsKept() {
        for (ErrorCode own : new ErrorCode[] {ERROR_CODE_UNSPECIFIED, ERROR_CODE_LOG_OFFLINE}) {
            assertThat(after(PATIENCE_NANOS, ERROR_CODE_NOT_LEADER_OR_FOLLOWER)).isFalse();
            assertThat(after(PATIENCE_NANOS, ERROR_CODE_NOT_LEADER_OR_FOLLOWER, own))
                    .isFalse();
        }
    }

    private boolean after(long elapsedNanos, ErrorCode... errors) {
        nanos += elapsedNanos;
        ReplicaFetchResponse.Builder response = ReplicaFetchResponse.newBuilder();
        for (ErrorCode error : errors) {
            response.addPartitionsBuilder().setError(error);
        }
        return watch.test(response.build());
    }
}
