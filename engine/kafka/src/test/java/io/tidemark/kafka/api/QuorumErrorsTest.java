// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.ErrorCode;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class QuorumErrorsTest {
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = ".*_(CONTROLLER|OVERLOADED|QUORUM_UNAVAILABLE)")
    void aCommandThatTheQuorumDidNotDecideGetsARetriableError(ErrorCode code) {
        assertThat(KafkaErrors.of(code).exception()).isInstanceOf(RetriableException.class);
    }

    /** After NOT_CONTROLLER, Kafka's admin client silently repeats the whole request. */
    @Test
    void aCommandThatMayHaveBeenAppliedTimesOut() {
        assertThat(KafkaErrors.of(ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE)).isEqualTo(Errors.REQUEST_TIMED_OUT);
    }
}
