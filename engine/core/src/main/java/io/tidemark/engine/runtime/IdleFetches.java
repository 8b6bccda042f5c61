// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.FetchReply;
import io.tidemark.metadata.image.PartitionKey;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lets the fetches of idle partitions wait longer at one leader, which still responds at once when it has news. One idle
 * partition, the pacer, keeps the usual wait, so that both brokers keep hearing from each other (R62). Not thread-safe.
 */
final class IdleFetches {
    private static final int IDLE_WAITS = 64;

    /** One entry per followed partition. */
    private final Map<PartitionKey, Sent> sent = new LinkedHashMap<>();

    private @Nullable PartitionKey pacer;

    /** Reading or storing records can take long, so the next idle partition relieves a pacer that has received some. */
    private boolean isPacerBusy;

    private static final class Sent {
        Effect.SendFetch fetch;
        int waits = 1;
        boolean foundNothing;

        Sent(Effect.SendFetch fetch) {
            this.fetch = fetch;
        }
    }

    /** Returns how many times the usual wait this fetch may be parked. */
    int onSend(PartitionKey key, Effect.SendFetch fetch) {
        Sent last = sent.computeIfAbsent(key, any -> new Sent(fetch));
        boolean isIdle = last.foundNothing && repeats(fetch, last.fetch);
        if (isIdle && (pacer == null || isPacerBusy)) {
            pacer = key;
            isPacerBusy = false;
        }
        last.waits = isIdle && !key.equals(pacer) ? IDLE_WAITS : 1;
        last.fetch = fetch;
        last.foundNothing = false;
        return last.waits;
    }

    private static boolean repeats(Effect.SendFetch fetch, Effect.SendFetch last) {
        return fetch.leaderEpoch() == last.leaderEpoch()
                && fetch.fetchOffset() == last.fetchOffset()
                && fetch.flushedOffset() == last.flushedOffset()
                && fetch.highWatermark() == last.highWatermark()
                && fetch.logStartOffset() == last.logStartOffset();
    }

    void onReply(PartitionKey key, FetchReply reply) {
        Sent last = sent.get(key);
        if (last != null) {
            last.foundNothing = reply.error() == null
                    && reply.diverging() == null
                    && !reply.batches().hasRemaining();
            isPacerBusy |= !last.foundNothing && key.equals(pacer);
        }
    }

    /**
     * Forgets a partition that has left, was refused, has diverged or is throttled.
     *
     * @return its successor as the pacer, whose long wait the caller must end; null if none is needed
     */
    @Nullable
    PartitionKey forget(PartitionKey key, Predicate<PartitionKey> isParked) {
        sent.remove(key);
        if (!key.equals(pacer)) {
            return null;
        }
        pacer = sent.entrySet().stream()
                .filter(entry -> entry.getValue().waits > 1 && isParked.test(entry.getKey()))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
        return pacer;
    }

    /** No fetch is parked any more. */
    void clear() {
        sent.clear();
        pacer = null;
    }
}
