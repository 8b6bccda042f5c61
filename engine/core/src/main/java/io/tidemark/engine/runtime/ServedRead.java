// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.HiddenRecords;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.replication.Effect;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a fetch has read.
 *
 * @param limits the fetch as it was served
 * @param slice the batches; the receiver closes it
 * @param outcomes null if the slice has no transactional batch and no marker
 * @param digests empty except for a follower
 */
public record ServedRead(
        Effect.ServeFetch limits, LogSlice slice, @Nullable Outcomes outcomes, ByteBuffer digests, Start start) {
    static final ByteBuffer NO_DIGESTS = ByteBuffer.allocate(0);

    /** What held just before the log was read. Only a copy gets the offsets of compaction. */
    public record Start(HiddenRecords hidden, long compactedEndOffset, long compactingEndOffset) {
        static Start of(ReadOptions options, PartitionLog log) {
            HiddenRecords hidden = options.hidden().get();
            return options.reader() == ReadOptions.Reader.COPY
                    ? new Start(hidden, log.compactedEndOffset(), log.compactingEndOffset())
                    : new Start(hidden, 0, 0);
        }
    }
}
