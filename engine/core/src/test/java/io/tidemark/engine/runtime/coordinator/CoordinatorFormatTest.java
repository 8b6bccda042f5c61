// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CoordinatorFormatTest {
    /** A record is a key of one letter and a value, and the state lists the records that were applied. */
    private static final class Letters implements CoordinatorFormat<String, String> {
        @Override
        public String empty() {
            return "";
        }

        @Override
        public byte[] key(String record) {
            return record.substring(0, 1).getBytes(UTF_8);
        }

        @Override
        public byte @Nullable [] value(String record) {
            return record.length() == 1 ? null : record.substring(1).getBytes(UTF_8);
        }

        @Override
        public String with(String state, byte[] key, byte @Nullable [] value) {
            return state + new String(key, UTF_8) + (value == null ? "-" : new String(value, UTF_8));
        }

        @Override
        public String mark(int brokerId, int leaderEpoch) {
            return "m";
        }
    }

    @Test
    void aReplayAppliesWhatCompactionWouldLeaveBelowTheEndOffset() {
        Letters format = new Letters();
        ByteBuffer batch = format.encode(List.of("a1", "b1", "c1", "b", "a2", "c2"), 0);

        assertThat(format.replay("", List.of(batch), 5)).isEqualTo("c1b-a2");
    }
}
