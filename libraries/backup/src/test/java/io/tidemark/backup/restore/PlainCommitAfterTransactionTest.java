// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.restore.plan.RestoreOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The coordinator's clock is ahead, so a plain commit arrives before the commit time of the transaction that it follows. */
class PlainCommitAfterTransactionTest extends TransactionalSource {
    @ParameterizedTest
    @CsvSource({"4,2", "1,1"})
    void itDoesNotSkipTheInputOfATransactionThatIsLeftOutButMayRewind(long plainOffset, long restoredOffset) {
        for (int number = 0; number < 5; number++) {
            writePlain(number);
        }
        commitOffset(2, 0);
        source.backUp();
        long commitMs = source.nowMs() + 200;
        commit(begin(1), commitMs);
        commitOffset(3, commitMs);
        commitOffset(plainOffset, 0);
        source.shiftClock(1_000);
        source.backUp();

        TargetModel before = restore(RestoreOptions.defaults().withTime(commitMs - 1));
        assertThat(keys(before)).doesNotContain("credits1");
        assertThat(offsets(before)).containsExactly(restoredOffset);
        assertThat(offsets(restore(RestoreOptions.defaults().withTime(commitMs))))
                .containsExactly(plainOffset);
    }

    @Test
    void aSnapshotThatHasItDoesNotSkipThatInputEither() {
        for (int number = 0; number < 5; number++) {
            writePlain(number);
        }
        commitOffset(2, 0);
        source.backUp();
        source.shiftClock(3_600_000);
        long commitMs = source.nowMs() + 10_000;
        commit(begin(1), commitMs);
        commitOffset(3, commitMs);
        commitOffset(4, 0);
        source.backUp();
        source.shiftClock(20_000);
        source.backUp();

        TargetModel before = restore(RestoreOptions.defaults().withTime(commitMs - 1));
        assertThat(keys(before)).doesNotContain("credits1");
        assertThat(offsets(before)).containsExactly(2L);
        assertThat(offsets(restore(RestoreOptions.defaults().withTime(commitMs))))
                .containsExactly(4L);
    }
}
