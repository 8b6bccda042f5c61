// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.log.PinnedBatches;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchedPartition;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The order in which a fetch reads its partitions. Guarded by its {@link FetchCall}. */
final class ReadOrder {
    private static final long HASH_FACTOR = 0x9E3779B97F4A7C15L;

    private final List<PartitionRead> reads;

    /** The position in the request of the partition that is read first. */
    private int rotation;

    /** Reorders the list in place. */
    ReadOrder(List<PartitionRead> reads) {
        this.reads = reads;
    }

    boolean mayRotate() {
        return rotation == 0 && reads.size() > 1;
    }

    /**
     * A response that contention shortens may hold one partition only, which would starve the others if the client keeps its
     * order. A hash of the offsets picks another start whenever the client has advanced, and needs no state.
     */
    void rotate() {
        long hash = reads.stream().mapToLong(PartitionRead::fetchOffset).sum() * HASH_FACTOR;
        hash = (hash ^ (hash >>> 32)) * HASH_FACTOR;
        rotation = (int) ((hash >>> 32) % reads.size());
        Collections.rotate(reads, -rotation);
    }

    FetchResponse inRequestOrder(List<FetchedPartition> partitions) {
        Collections.rotate(partitions, rotation);
        return FetchResponse.newBuilder().addAllPartitions(partitions).build();
    }

    /** By position in the request. */
    Map<Integer, PinnedBatches> takePinned() {
        Map<Integer, PinnedBatches> taken = new HashMap<>();
        for (int i = 0; i < reads.size(); i++) {
            PinnedBatches batches = reads.get(i).takePinned();
            if (batches != null) {
                taken.put((i + rotation) % reads.size(), batches);
            }
        }
        return taken;
    }
}
