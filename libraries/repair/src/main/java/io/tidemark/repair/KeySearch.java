// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import io.tidemark.backup.repository.Repository;
import io.tidemark.client.transfer.TransferPartition;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Runs the steps of {@link KeyHistory} for one partition, in as many shards as its memory needs. */
final class KeySearch {
    static final long BYTES_MAX = 64 << 20;

    private static final int SHARD_BITS_MAX = 16;

    private final Function<LogWalk, LogWalk> log;
    private final TransferPartition partition;
    private final Selection selection;
    private final @Nullable BackedUpLog backup;

    /** @param log runs a walk */
    KeySearch(
            Function<LogWalk, LogWalk> log,
            TransferPartition partition,
            Selection selection,
            @Nullable Repository repository) {
        this.log = log;
        this.partition = partition;
        this.selection = selection;
        this.backup = repository == null
                ? null
                : BackedUpLog.at(repository, partition, lastGoodMs()).orElse(null);
    }

    /** A time before the first selected record. */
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
        Deque<KeyHistory.Shard> shards = new ArrayDeque<>(List.of(KeyHistory.Shard.ALL));
        while (!shards.isEmpty()) {
            KeyHistory.Shard shard = shards.pop();
            KeyHistory history = new KeyHistory(selection, shard, bytesMax);
            if (search(history)) {
                action.accept(history);
            } else if (shard.bits() < SHARD_BITS_MAX) {
                shard.halves().forEach(shards::push);
            } else {
                throw new RepairException(
                        "the affected keys of " + partition + " do not fit in memory; restore the topic instead");
            }
        }
    }

    /** Returns whether the shard fits. */
    private boolean search(KeyHistory history) {
        // Nothing in a compacted log bounds how long before its commit a record has arrived.
        if (backup != null) {
            backup.read(
                    LogWalk.Range.ofOffsets(selection.startOffset(), Long.MAX_VALUE),
                    batch -> history.findKeys(batch, false));
        }
        if (!history.isFull()) {
            // What an open transaction holds back is read before the first write.
            walk(
                    LogWalk.Range.ofOffsets(selection.startOffset(), LogWalk.CURRENT_END),
                    batch -> history.findKeys(batch, true));
        }
        if (history.isFull()) {
            return false;
        }
        long logStartOffset = history.neededEndOffset() == 0 ? 0 : findValues(history);
        if (backup != null && !history.isFull()) {
            if (!history.unknownKeys().isEmpty()) {
                backup.read(
                        LogWalk.Range.ofOffsets(0, history.neededEndOffset()),
                        batch -> history.findLostValues(batch, logStartOffset));
            }
            history.trust(backup.trustedEndOffset(logStartOffset));
        }
        return !history.isFull();
    }

    /** Returns the log start. */
    private long findValues(KeyHistory history) {
        LogWalk values = walk(LogWalk.Range.ofOffsets(0, history.neededEndOffset()), history::findValues);
        if (values.state() != LogWalk.State.DONE) {
            throw new RepairException(partition + " cannot be read from offset " + values.offset() + "; try again");
        }
        LogWalk after = walk(LogWalk.Range.ofOffsets(0, LogWalk.CURRENT_END), batch -> false);
        history.judge(
                after.logStartOffset(),
                Math.max(values.compactingEndOffset(), after.compactingEndOffset()),
                after.leaderEpoch());
        return after.logStartOffset();
    }

    private LogWalk walk(LogWalk.Range part, Predicate<LogBatch> visitor) {
        return log.apply(new LogWalk(partition, part, visitor));
    }
}
