// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.v1.Retraction;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Runs the steps of {@link KeyHistory} for one partition, or for each of its {@link KeyShards} if the keys exceed the memory. */
final class KeySearch {
    static final long BYTES_MAX = 64 << 20;

    private final Function<LogWalk, LogWalk> log;
    private final TransferPartition partition;
    private final Selection selection;
    private final HiddenRecords hidden;
    private final @Nullable BackedUpLog backup;

    /** The same copy, if it reaches back to the selection's start. Nothing shows the content of a tombstone that expired before it. */
    private final @Nullable BackedUpLog sinceSelection;

    private long compactingEndOffset;

    /** A read that followed the last one of the records. */
    private @Nullable LogWalk afterwards;

    /** The batches of a partition's backup and of its log. */
    interface Source {
        /** Visits those that reach into half-open offsets, while the visitor returns true. */
        void read(boolean ofLog, long startOffset, long endOffset, Predicate<LogBatch> visitor);
    }

    /** @param log runs a walk */
    KeySearch(
            Function<LogWalk, LogWalk> log,
            TransferPartition partition,
            Selection selection,
            List<Retraction> existing,
            BackedUpLog.@Nullable Source copies) {
        this.log = log;
        this.partition = partition;
        this.selection = selection.in(partition);
        this.hidden = new HiddenRecords(existing, partition);
        long goodMs = copies == null ? 0 : lastGoodMs();
        BackedUpLog earliest =
                copies == null ? null : copies.at(partition, goodMs).orElse(null);
        this.backup = copies != null && selection.content().readsRecords() ? beforeContent(copies, goodMs) : earliest;
        this.sinceSelection = earliest != null && backup != null && earliest.isSameCopy(backup) ? earliest : null;
    }

    /** The copy as it stood before the first record with the content, which compaction may have left only in that copy. */
    private @Nullable BackedUpLog beforeContent(BackedUpLog.Source copies, long earliestMs) {
        AtomicLong timeMs = new AtomicLong(Math.max(earliestMs, copies.listedMs()));
        Predicate<LogBatch> untilSelected = batch -> {
            boolean isSelected = selection.offsetsIn(batch).length > 0;
            if (isSelected) {
                timeMs.set(Math.max(earliestMs, Math.min(timeMs.get(), batch.isExact() ? batch.arrivalMs() - 1 : 0)));
            }
            return !isSelected;
        };
        walk(LogWalk.Range.ofOffsets(selection.startOffset(), LogWalk.CURRENT_END), untilSelected);
        for (long triedMs = timeMs.get(); ; triedMs = timeMs.get()) {
            BackedUpLog copy = copies.at(partition, triedMs).orElse(null);
            if (copy != null) {
                copy.read(LogWalk.Range.ofOffsets(selection.startOffset(), Long.MAX_VALUE), untilSelected);
            }
            if (timeMs.get() == triedMs) {
                return copy;
            }
        }
    }

    /** A time before the selection's times and offsets. */
    private long lastGoodMs() {
        if (selection.isByTime() || selection.startOffset() == 0) {
            return Math.max(0, selection.fromMs() - 1);
        }
        AtomicLong timeMs = new AtomicLong();
        walk(LogWalk.Range.ofOffsets(selection.startOffset() - 1, selection.startOffset()), batch -> {
            // A placeholder has the time of the last batch that it replaces.
            timeMs.set(
                    batch.hasRecords() || batch.endOffset() <= selection.startOffset()
                            ? Math.max(0, batch.arrivalMs() - 1)
                            : 0);
            return false;
        });
        return timeMs.get();
    }

    /** Calls the action with the finished history of each shard. */
    void run(long bytesMax, Consumer<KeyHistory> action) {
        run(this::read, 0, bytesMax, action);
    }

    private void run(Source source, int level, long bytesMax, Consumer<KeyHistory> action) {
        if (search(source, bytesMax, action)) {
            return;
        } else if (level == KeyShards.LEVELS) {
            throw new RepairException(
                    "the affected keys of " + partition + " do not fit in memory; restore the topic instead");
        }
        try (KeyShards shards = new KeyShards(level)) {
            shards.deal(source).forEach(shard -> run(shard, level + 1, bytesMax, action));
        }
    }

    /** Returns whether the keys fit. */
    private boolean search(Source source, long bytesMax, Consumer<KeyHistory> action) {
        KeyHistory history = new KeyHistory(selection, partition.partition(), hidden, bytesMax);
        // Nothing in a compacted log bounds how long before its commit a record has arrived.
        source.read(false, selection.startOffset(), Long.MAX_VALUE, batch -> history.findKeys(batch, false));
        if (!history.isFull()) {
            source.read(true, selection.startOffset(), Long.MAX_VALUE, batch -> history.findKeys(batch, true));
        }
        if (history.isFull()) {
            return false;
        }
        long logStartOffset = history.neededEndOffset() == 0 ? 0 : findValues(source, history);
        if (backup != null && !history.isFull()) {
            if (!history.unknownKeys().isEmpty()) {
                source.read(
                        false, 0, history.neededEndOffset(), batch -> history.findLostValues(batch, logStartOffset));
            }
            history.trust(backup.trustedEndOffset(logStartOffset));
            history.trustTombstones(sinceSelection == null ? 0 : sinceSelection.trustedEndOffset(logStartOffset));
        }
        if (!history.isFull()) {
            action.accept(history);
        }
        return !history.isFull();
    }

    /** Returns the log start. */
    private long findValues(Source source, KeyHistory history) {
        source.read(true, 0, history.neededEndOffset(), history::findValues);
        LogWalk after =
                afterwards == null ? walk(LogWalk.Range.ofOffsets(0, LogWalk.CURRENT_END), batch -> false) : afterwards;
        afterwards = after;
        history.judge(
                after.logStartOffset(),
                Math.max(compactingEndOffset, after.compactingEndOffset()),
                after.leaderEpoch());
        return after.logStartOffset();
    }

    private void read(boolean ofLog, long startOffset, long endOffset, Predicate<LogBatch> visitor) {
        if (!ofLog) {
            if (backup != null) {
                backup.read(LogWalk.Range.ofOffsets(startOffset, endOffset), visitor);
            }
            return;
        }
        boolean isOpen = endOffset == Long.MAX_VALUE;
        LogWalk walk = walk(LogWalk.Range.ofOffsets(startOffset, isOpen ? LogWalk.CURRENT_END : endOffset), visitor);
        // What an open transaction holds back is read before the first write.
        if (!isOpen && walk.state() != LogWalk.State.DONE) {
            throw new RepairException(partition + " cannot be read from offset " + walk.offset() + "; try again");
        }
        compactingEndOffset = Math.max(compactingEndOffset, walk.compactingEndOffset());
        afterwards = null;
    }

    private LogWalk walk(LogWalk.Range part, Predicate<LogBatch> visitor) {
        return log.apply(new LogWalk(partition, part, visitor));
    }
}
