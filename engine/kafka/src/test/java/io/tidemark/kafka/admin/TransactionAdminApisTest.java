// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.ErrorCode;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TransactionAdminApisTest {
    @ParameterizedTest
    @EnumSource(names = {"ERROR_CODE_NOT_COORDINATOR", "ERROR_CODE_COORDINATOR_NOT_AVAILABLE", "ERROR_CODE_OVERLOADED"})
    void aListingThatFailsForAWhileGetsTheErrorThatClientsRetry(ErrorCode code) {
        assertThat(TransactionAdminApis.listError(code)).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
    }
}
