// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import io.tidemark.engine.log.HiddenRecords;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.runtime.ReplicaSurvey.LedLog;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.LagReading;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** Counts unread records in the parts of a log whose offsets are not all records. Used by one thread. */
final class LagCounter {
    private static final long BYTES_MAX = 16 << 20;
    private static final int READ_BYTES = 1 << 20;
    private static final int CACHED_MAX = 10_000;

    /** The counts that have reached their limit, so that a stopped consumer does not cause a disk read in every scrape. */
    private final Map<Position, LagReading> limited = new LinkedHashMap<>(16, 0.75f, true);

    private record Position(PartitionKey key, int leaderEpoch, long offset, int retractions, long compactedEndOffset) {}

    /** A reading that has only the count. */
    LagReading count(LedLog led, long fromOffset, HiddenRecords hidden, BooleanSupplier hasTime) throws IOException {
        long compactedEndOffset = led.log().compactedEndOffset();
        Position position =
                new Position(led.key(), led.leaderEpoch(), fromOffset, hidden.fingerprint(), compactedEndOffset);
        LagReading cached = limited.get(position);
        if (cached != null) {
            return cached;
        }
        UnreadCount count = new UnreadCount(fromOffset, hidden);
        long irregularEndOffset = Math.max(led.transactionsEndOffset(), compactedEndOffset);
        // A mirror or a restore has placeholders for the source's markers. The first batch shows whether it is a copy.
        AtomicBoolean isCopy = new AtomicBoolean(true);
        long offset = fromOffset;
        long bytes = 0;
        while (offset < led.highWatermark()
                && bytes < BYTES_MAX
                && (isCopy.get() || offset < irregularEndOffset || hidden.mayHide(offset, led.highWatermark()))
                && hasTime.getAsBoolean()) {
            try (LogSlice slice = led.log().read(offset, bytes == 0 ? 1 : READ_BYTES, led.highWatermark())) {
                slice.forEachStamped((batch, stamp) -> {
                    isCopy.set(ArrivalStamp.isImported(stamp));
                    if (!led.visibility()
                            .isVoid(
                                    RecordBatch.endOffset(batch),
                                    RecordBatch.leaderEpoch(batch),
                                    CommitTimes.of(batch))) {
                        count.accept(batch, stamp);
                    }
                });
                if (slice.endOffset() <= offset) {
                    break;
                }
                offset = slice.endOffset();
                bytes += slice.sizeBytes();
            }
        }
        LagReading reading = LagReading.newBuilder()
                .setCountedEndOffset(offset)
                .setRecords(count.records())
                .build();
        if (bytes >= BYTES_MAX) {
            limited.put(position, reading);
        }
        if (limited.size() > CACHED_MAX) {
            limited.remove(limited.keySet().iterator().next());
        }
        return reading;
    }
}
