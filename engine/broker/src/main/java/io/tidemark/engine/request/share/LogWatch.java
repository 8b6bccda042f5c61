// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import io.tidemark.engine.group.share.SharePartition;
import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.WireIds;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.FetchPartition;
import io.tidemark.v1.Isolation;
import org.jspecify.annotations.Nullable;

/** Remembers the offset at which a share-partition's log had nothing to read, until that may have changed. */
final class LogWatch {
    private final ShareParts parts;
    private final FetchRequests reads;
    private final PartitionKey key;
    private final Runnable onNews;
    private long emptyOffset = SharePartition.NONE;
    private FetchRequests.@Nullable Fetch watch;
    private long watches;
    private boolean wasWoken;

    LogWatch(ShareParts parts, FetchRequests reads, PartitionKey key, Runnable onNews) {
        this.parts = parts;
        this.reads = reads;
        this.key = key;
        this.onNews = onNews;
    }

    boolean isEmptyAt(long offset) {
        return offset == emptyOffset;
    }

    /**
     * A read has reached the end of the readable records. A watch ends at once where a mirror's cut withholds records, so a fruitless
     * read after a watch is repeated only at the next tick.
     */
    void onEnd(long offset, boolean wasFruitless, Isolation isolation) {
        if (wasFruitless && wasWoken) {
            pause(offset);
        } else if (offset != emptyOffset) {
            pause(offset);
            long serial = watches;
            FetchPartition wanted = FetchPartition.newBuilder()
                    .setTopicId(WireIds.toWire(key.topicId()))
                    .setPartition(key.partition())
                    .setFetchOffset(offset)
                    .build();
            watch = reads.watch(RequestContext.LOCAL, wanted, "", isolation, () -> parts.thread()
                    .execute(() -> onWoken(serial)));
        }
    }

    private void onWoken(long serial) {
        if (serial == watches) {
            clear();
            wasWoken = true;
            onNews.run();
        }
    }

    /** Nothing is read at this offset until the next tick. */
    void pause(long offset) {
        clear();
        emptyOffset = offset;
    }

    void tick() {
        if (watch == null) {
            emptyOffset = SharePartition.NONE;
        }
    }

    void clear() {
        if (watch != null) {
            watch.close();
            watch = null;
        }
        watches++;
        wasWoken = false;
        emptyOffset = SharePartition.NONE;
    }
}
