// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.commit;

import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.runtime.read.ReaderIds;
import java.util.LinkedHashMap;
import java.util.Map;

/** What a coordinator's broker has learned of the most recent senders of commits. Forgetting one repeats its check. Thread-safe. */
final class SenderHistory {
    /** The default {@code max.poll.interval.ms}. By then a consumer has finished the records that it got from the other cluster. */
    static final long POLL_INTERVAL_MS = 300_000;

    private static final int ENTRIES_MAX = 32_768;
    private static final Progress TRUSTED = new Progress(Long.MIN_VALUE, 0);

    /** Least recently used first. */
    private final Map<Long, Progress> entries = new LinkedHashMap<>(16, 0.75f, true);

    private record Progress(long firstMs, long highestOffset) {}

    synchronized boolean isTrusted(long sender) {
        return TRUSTED.equals(entries.get(sender));
    }

    /** The sender's further commits are positions of this cluster. */
    synchronized void trust(long sender) {
        put(sender, TRUSTED);
    }

    /**
     * Records a commit that no fetch supports, and returns whether its sender is still reading after a poll interval. A higher offset shows
     * that, and so does any offset of a sender that goes back to its group's offsets after each refusal.
     */
    synchronized boolean keepsReading(long sender, long offset, boolean goesBack, long nowMs) {
        Progress before = entries.get(sender);
        if (before == null) {
            put(sender, new Progress(nowMs, offset));
            return false;
        } else if (before.equals(TRUSTED)) {
            return true;
        }
        put(sender, new Progress(before.firstMs, Math.max(offset, before.highestOffset)));
        return (goesBack || offset > before.highestOffset) && nowMs - before.firstMs >= POLL_INTERVAL_MS;
    }

    void onOffsetsRead(RequestContext context, String groupId) {
        trust(hostOf(context, groupId));
    }

    boolean hasReadOffsets(RequestContext context, String groupId) {
        return isTrusted(hostOf(context, groupId));
    }

    private static long hostOf(RequestContext context, String groupId) {
        return ReaderIds.mix(ReaderIds.mix(ReaderIds.mix(1, context.principal().toString()), context.host()), groupId);
    }

    private void put(long key, Progress progress) {
        entries.put(key, progress);
        if (entries.size() > ENTRIES_MAX) {
            entries.remove(entries.keySet().iterator().next());
        }
    }
}
