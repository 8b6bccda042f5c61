// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.replication.ReplicaError;
import io.tidemark.record.BatchFault;
import io.tidemark.v1.ErrorCode;
import io.tidemark.wire.BatchErrors;
import org.junit.jupiter.api.Test;

class ErrorCodesTest {
    @Test
    void mapsEveryReplicaErrorToTheErrorCodeOfTheSameName() {
        for (ReplicaError error : ReplicaError.values()) {
            assertThat(ErrorCodes.of(error).name()).isEqualTo("ERROR_CODE_" + error.name());
        }
    }

    @Test
    void mapsEveryBatchFaultToTheErrorCodeOfTheSameName() {
        for (BatchFault.Kind kind : BatchFault.Kind.values()) {
            assertThat(BatchErrors.errorCode(kind).name()).isEqualTo("ERROR_CODE_" + kind.name());
        }
    }

    @Test
    void readsEveryErrorBack() {
        for (ReplicaError error : ReplicaError.values()) {
            assertThat(ErrorCodes.fromWire(ErrorCodes.of(error))).isEqualTo(error);
        }
        assertThat(ErrorCodes.fromWire(ErrorCode.ERROR_CODE_UNSPECIFIED)).isNull();
    }

    @Test
    void retriesAfterAnUnknownErrorCode() {
        assertThat(ErrorCodes.fromWire(ErrorCode.UNRECOGNIZED)).isEqualTo(ReplicaError.NOT_LEADER_OR_FOLLOWER);
    }
}
