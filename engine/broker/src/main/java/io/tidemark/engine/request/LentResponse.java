// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.log.PinnedBatches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * A fetch response whose large batches stay in the log's mapped files instead of being copied into the message. It starts with
 * the hold of the request layer. A listener takes another one for as long as a send buffer refers to the batches. The last
 * release unpins them and returns the response's memory budget. Thread-safe.
 *
 * @param <M> the message, in which the partitions that have lent batches have an empty {@code batches} field
 */
public final class LentResponse<M> {
    private final M message;
    private final Map<Integer, PinnedBatches> lent;
    private final Executor background;
    private final List<Runnable> endActions = new ArrayList<>(2);
    private int holds = 1;

    /**
     * @param lent by the partition's position in the message; this object closes them
     * @param background for work that may block
     */
    LentResponse(M message, Map<Integer, PinnedBatches> lent, Executor background) {
        this.message = message;
        this.lent = lent;
        this.background = background;
    }

    /** The response without the lent batches. */
    public M message() {
        return message;
    }

    /** Whether the message alone is incomplete. */
    public boolean hasLentBatches() {
        return !lent.isEmpty();
    }

    /**
     * The lent batches of the partition at this position in the message; empty if it has none. They may be read only under a
     * hold, and only as {@link PinnedBatches} describes.
     */
    public List<ByteBuffer> batches(int position) {
        PinnedBatches batches = lent.get(position);
        return batches == null ? List.of() : batches.buffers();
    }

    /** The size of {@link #batches}. */
    public int sizeBytes(int position) {
        PinnedBatches batches = lent.get(position);
        return batches == null ? 0 : batches.sizeBytes();
    }

    /** The lent batches of all partitions, in no order. They may be used only under a hold, and must not be closed. */
    public Collection<PinnedBatches> pinned() {
        return Collections.unmodifiableCollection(lent.values());
    }

    /** Whether the response pins a file that its log has deleted or closed. */
    public boolean isOrphaned() {
        for (PinnedBatches batches : lent.values()) {
            if (batches.isOrphaned()) {
                return true;
            }
        }
        return false;
    }

    /** Takes a hold. Returns false if it is too late, because the last one was released. */
    public synchronized boolean retain() {
        if (holds == 0) {
            return false;
        }
        holds++;
        return true;
    }

    /** Runs the action after the last release; at once if that has happened. It must neither block nor throw. */
    public void onEnd(Runnable action) {
        synchronized (this) {
            if (holds > 0) {
                endActions.add(action);
                return;
            }
        }
        action.run();
    }

    /** Releases one hold. */
    public void release() {
        synchronized (this) {
            if (holds == 0) {
                throw new IllegalStateException("a fetch response was released too often");
            }
            if (--holds > 0) {
                return;
            }
        }
        lent.values().forEach(this::unpin);
        endActions.forEach(Runnable::run);
    }

    /** The thread that drops the last mapping of a deleted file waits until the file system has freed it. */
    private void unpin(PinnedBatches batches) {
        if (!batches.isOrphaned()) {
            batches.close();
            return;
        }
        try {
            background.execute(batches::close);
        } catch (RejectedExecutionException stopping) {
            batches.close();
        }
    }
}
