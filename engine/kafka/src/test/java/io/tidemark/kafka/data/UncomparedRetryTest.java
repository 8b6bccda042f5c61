// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_DUPLICATE_SEQUENCE;
import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class UncomparedRetryTest {
    /** Clients report DUPLICATE_SEQUENCE_NUMBER as success, and write the batch again after OUT_OF_ORDER_SEQUENCE_NUMBER. */
    @Test
    void aBatchThatCannotBeComparedWithItsOriginalFails() {
        assertThat(DataErrors.produce(ERROR_CODE_DUPLICATE_SEQUENCE, (short) 9, "orders"))
                .isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
        assertThat(DataErrors.transactional(ERROR_CODE_DUPLICATE_SEQUENCE, (short) 12, "orders", true))
                .isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
    }
}
