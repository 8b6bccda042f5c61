// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.transfer.BatchMark.Content;
import io.tidemark.client.transfer.HistoryCheck.Verdict;
import org.junit.jupiter.api.Test;

/** The copy ends at offset 10, with a batch of leader epoch 3 that arrived at 500. */
class HistoryCheckTest {
    private static final BatchMark RECORDS = new BatchMark(8, 10, 500, 77, 0, Content.RECORDS, null);

    private static BatchMark placeholder(long baseOffset, long endOffset, long arrivalMs) {
        return new BatchMark(baseOffset, endOffset, arrivalMs, -1, 0, Content.NONE, null);
    }

    private static Verdict verdict(BatchMark copied, BatchMark found, int foundEpoch, boolean keepsEpoch) {
        HistoryCheck check = new HistoryCheck();
        check.resumeAfter(copied);
        ReadSession restarted = new ReadSession("c", 9, 10_000);
        return check.onProbe(new HistoryCheck.Probe(restarted, found, foundEpoch, 0, 20, 0, keepsEpoch), 3, 500);
    }

    @Test
    void arrivalTimesDoNotCountInAnEpochThatTheSourceRecognizes() {
        assertThat(verdict(placeholder(8, 10, 500), placeholder(8, 10, 900), 3, true))
                .isEqualTo(Verdict.SAME);
    }

    @Test
    void compactionCannotRemoveTheEvidenceOfSuchAnEpoch() {
        assertThat(verdict(RECORDS, placeholder(0, 20, 900), 3, true)).isEqualTo(Verdict.SAME);
    }

    @Test
    void anotherEpochAtTheCopysEndIsAnotherHistoryWhateverTheClocksSay() {
        assertThat(verdict(RECORDS, placeholder(8, 10, 500), 4, true)).isEqualTo(Verdict.DIFFERENT);
        assertThat(verdict(RECORDS, placeholder(5, 20, 100), 4, true)).isEqualTo(Verdict.DIFFERENT);
    }

    @Test
    void otherRecordsAreAnotherHistoryEvenInThatEpoch() {
        assertThat(verdict(RECORDS, new BatchMark(8, 10, 500, 78, 0, Content.RECORDS, null), 3, true))
                .isEqualTo(Verdict.DIFFERENT);
    }

    @Test
    void theNumberOfAnEpochAloneProvesNothing() {
        assertThat(verdict(RECORDS, placeholder(0, 20, 900), 3, false)).isEqualTo(Verdict.UNKNOWN);
    }
}
