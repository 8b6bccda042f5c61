// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.ErrorCode;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DescribeProducersApiTest {
    @ParameterizedTest
    @EnumSource(names = {"ERROR_CODE_OVERLOADED", "ERROR_CODE_LOG_OFFLINE", "ERROR_CODE_LEADER_NOT_AVAILABLE"})
    void aRefusalThatPassesGetsTheErrorThatClientsRetry(ErrorCode code) {
        assertThat(DescribeProducersApi.error(code)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }
}
