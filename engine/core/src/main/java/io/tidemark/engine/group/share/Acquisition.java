// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group.share;

import io.tidemark.v1.AcquiredRecords;
import java.util.ArrayList;
import java.util.List;

/** One walk over the batches of a read, which locks records for a member and finishes the offsets that have none. */
final class Acquisition {
    private final Window window;
    private final Claim claim;
    private final ShareSettings settings;
    private final long deadlineMs;
    private final List<AcquiredRecords.Builder> acquired = new ArrayList<>();
    private int taken;
    private boolean hasSkipped;

    /** The limit while records that have failed repeatedly are isolated; 0 otherwise. */
    private int isolatedMax;

    Acquisition(Window window, Claim claim, ShareSettings settings, long nowMs) {
        this.window = window;
        this.claim = claim;
        this.settings = settings;
        this.deadlineMs = nowMs + settings.lockDurationMs();
    }

    /** The log has no record between the fetch offset and the first batch, or between two batches. */
    List<AcquiredRecords> run(long fetchOffset, List<ReadBatch> batches) {
        long oldEnd = window.end();
        long position = fetchOffset;
        for (ReadBatch batch : batches) {
            long first = Math.max(position, batch.hasRecords() ? batch.baseOffset() : batch.endOffset());
            if (!skip(position, first) || (first < batch.endOffset() && !take(first, batch.endOffset()))) {
                break;
            }
            position = Math.max(first, batch.endOffset());
        }
        long firstNew = Math.max(oldEnd, window.start());
        for (long offset = firstNew; offset < window.end(); offset++) {
            window.setBatchSize(offset, (int) (window.end() - firstNew));
        }
        return acquired.stream().map(AcquiredRecords.Builder::build).toList();
    }

    boolean hasSkipped() {
        return hasSkipped;
    }

    /** Returns whether the whole range is dealt with. */
    private boolean skip(long from, long to) {
        if (from == to) {
            return true;
        }
        for (long offset = Math.max(from, window.start()); offset < Math.min(to, window.end()); offset++) {
            if (window.state(offset) == Window.State.AVAILABLE) {
                window.unlock(offset, Window.State.FINISHED);
                hasSkipped = true;
            }
        }
        long oldEnd = window.end();
        window.advance(to);
        while (window.end() < to && window.size() < Math.min(claim.windowMax(), settings.maxLocks())) {
            window.append(Window.State.FINISHED, 0, 0);
        }
        hasSkipped |= window.end() > oldEnd;
        return window.end() >= to;
    }

    /** Returns whether the next batch may follow. */
    private boolean take(long from, long to) {
        if (taken >= claim.maxRecords()) {
            return false;
        }
        boolean completesBatch = false;
        for (long offset = Math.max(from, window.start()); offset < to; offset++) {
            if (claim.isExact() && taken == claim.maxRecords()) {
                return false;
            } else if (offset < window.end()) {
                if (window.state(offset) == Window.State.AVAILABLE && !redeliver(offset)) {
                    return false;
                }
            } else if (isolatedMax > 0
                    || window.size() >= claim.windowMax()
                    || (window.size() >= settings.maxLocks() && !completesBatch)) {
                return false;
            } else {
                completesBatch = !claim.isExact();
                window.append(Window.State.AVAILABLE, 0, 0);
                lock(offset);
            }
        }
        return true;
    }

    /**
     * As in Kafka, records that have used half of their deliveries come without others and in ever smaller parts, and the last
     * delivery comes alone. One record that crashes its consumer therefore does not exhaust its neighbours.
     */
    private boolean redeliver(long offset) {
        int count = window.deliveryCount(offset);
        int limit = settings.deliveryCountLimit();
        int threshold = Math.max(2, (limit + 1) / 2);
        boolean isLast = limit > 2 && count >= limit - 1;
        if (taken == 0 && count >= threshold) {
            int halvings = Math.min(Short.SIZE, count - threshold + 1);
            isolatedMax = isLast ? 1 : Math.max(1, window.batchSize(offset) >> halvings);
        } else if (isolatedMax > 0 ? taken >= isolatedMax || isLast || count < threshold : count >= threshold) {
            return false;
        }
        lock(offset);
        return true;
    }

    private void lock(long offset) {
        window.lock(offset, claim.memberId(), deadlineMs);
        taken++;
        int count = window.deliveryCount(offset);
        AcquiredRecords.Builder last = acquired.isEmpty() ? null : acquired.get(acquired.size() - 1);
        if (last == null || last.getEndOffset() != offset || last.getDeliveryCount() != count) {
            last = AcquiredRecords.newBuilder().setFirstOffset(offset).setDeliveryCount(count);
            acquired.add(last);
        }
        last.setEndOffset(offset + 1);
    }
}
