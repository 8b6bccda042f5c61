// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.ErrorCode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ErrorMessagesTest {
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ERROR_CODE_UNSPECIFIED")
    void everyErrorHasACauseAndARemedyUnlessItBringsItsOwnMessage(ErrorCode code) {
        assertThat(ErrorMessages.of(code, "")).matches("[A-Z_]+: .+; .+");
        assertThat(ErrorMessages.of(code, "its own")).isEqualTo("its own");
    }
}
