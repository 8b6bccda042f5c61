// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.transfer.follow.SourceFollower;
import io.tidemark.mirror.source.SourceRead;
import io.tidemark.record.CompactedBatches;
import io.tidemark.v1.MirrorPartitionRecord;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A copier starts on a log that has no record at its end. Only a range that was copied is evidence of the history. */
class LocalEndTest {
    private static final MirrorPartitionRecord CAUGHT_UP = MirrorPartitionRecord.newBuilder()
            .setEndOffset(20)
            .setSourceEndOffset(20)
            .setCompleteUntilMs(5_000)
            .build();

    private final SourceFollower follower = SourceFollower.waiting(Divergence.CONFIRMATION_MS);
    private final LocalEnd end = new LocalEnd(follower, false);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPlaceholder(boolean wasCopied) {
        SourceRead.History history = new SourceRead.History(List.of(5_000L), 0, 0, 0, false, false, Long.MAX_VALUE, 0);
        end.find(20, wasCopied, false, CAUGHT_UP);

        end.onRead(
                end.poll(),
                new SourceRead.Records(CompactedBatches.placeholder(10, 20, 0, false), 0, 20, history, null, 20));

        assertThat(end.isKnown()).isTrue();
        assertThat(follower.isChecking()).isEqualTo(wasCopied);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anEmptyLog(boolean wasCopied) {
        end.find(20, wasCopied, false, CAUGHT_UP);

        end.onRead(end.poll(), new SourceRead.BelowStart(20));

        assertThat(end.isKnown()).isTrue();
        assertThat(follower.isChecking()).isEqualTo(wasCopied);
    }
}
