// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.runtime.PartitionShard;
import io.tidemark.engine.runtime.ReadReply;
import io.tidemark.engine.runtime.Rejection;
import io.tidemark.engine.runtime.ServedRead;
import io.tidemark.metadata.image.PartitionKey;

/** A fetch of zero bytes that is parked at one partition, and reports only that it has ended. Thread-safe. */
final class PartitionWatch implements ReadReply, FetchRequests.Fetch {
    /** Not every change ends a parked fetch: a nearer replica may catch up, or a follower may trim its log. */
    private static final long LIFETIME_MS = 60_000;

    private final PartitionShard shard;
    private final PartitionKey key;
    private final Runnable ended;
    private volatile boolean closed;

    PartitionWatch(PartitionShard shard, PartitionKey key, Runnable ended) {
        this.shard = shard;
        this.key = key;
        this.ended = ended;
    }

    /** Returns false if the shard's queue is full. */
    boolean start(PartitionRead read) {
        return shard.submit(key, this, (host, nowMs) -> {
            // A cancellation travels in the shard's other lane and may have arrived first.
            if (!closed) {
                host.fetch(this, token -> read.toInput(token, read.fetchOffset(), 0, 1, nowMs + LIFETIME_MS), nowMs);
            }
        });
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            shard.deliver(key, (host, nowMs) -> host.cancel(this));
        }
    }

    private void end() {
        if (!closed) {
            closed = true;
            ended.run();
        }
    }

    @Override
    public void served(ServedRead read) {
        LogSlice slice = read.slice();
        slice.close();
        end();
    }

    @Override
    public void rejected(Rejection rejection) {
        end();
    }

    @Override
    public void redirected(Effect.RedirectRead answer) {
        end();
    }

    @Override
    public void diverging(Effect.AnswerDiverging answer) {
        end();
    }
}
