// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.mirror.MirrorHistory.Entry;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each check of the mirror chaos run rejects a history that breaks it. */
class MirrorHistoryTest {
    private static final Entry FIRST = new Entry(0, 10, 1);
    private static final Entry SECOND = new Entry(1, 11, 2);

    private final MirrorHistory history = new MirrorHistory();

    @BeforeEach
    void twoRecordsAreAcknowledgedAndOneIsMirrored() {
        history.acknowledged(0, 10, 100);
        history.acknowledged(1, 11, 200);
        history.processed(2);
        history.served(FIRST);
    }

    @Test
    void aLaggingTargetIsValid() {
        history.checkGroup(1, 1);
        history.checkCommitted(1, 2);
        history.checkRecoveryPoint(199, 1);
        history.checkLogs(List.of(FIRST, SECOND), List.of(FIRST));

        assertThat(history.violations()).isEmpty();
    }

    @Test
    void detectsWrongOffsetsAndRecoveryPoints() {
        history.checkGroup(2, 1);
        history.checkGroup(3, 3);
        history.checkGroup(1, 2);
        history.checkCommitted(3, 2);
        history.checkRecoveryPoint(250, 1);

        assertViolations("ahead of its data", "processed only", "fell", "high watermark", "50 ms before");
    }

    @Test
    void detectsWrongLogs() {
        history.checkLogs(List.of(FIRST, SECOND), List.of());
        history.checkLogs(List.of(FIRST, SECOND), List.of(FIRST, new Entry(1, 99, 2)));
        history.checkLogs(List.of(FIRST), List.of(FIRST));

        assertViolations("nothing in its final log", "id=99", "lost acknowledged offset 1");
    }

    private void assertViolations(String... expected) {
        assertThat(history.violations()).zipSatisfy(List.of(expected), (found, part) -> assertThat(found)
                .contains(part));
    }
}
