// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.record.RecordView;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Finds the affected keys of one topic that also have records in another partition. A revert repairs each partition by itself, so
 * for a reader that merges them, its write can replace such a key's good value.
 */
final class SharedKeys {
    private static final int ENTRY_BYTES = 200;

    private final Consumer<LogWalk> log;
    private final List<TransferPartition> partitions;
    private final long bytesMax;
    private final BiConsumer<TransferPartition, ByteBuffer> onShared;
    private final Map<ByteBuffer, TransferPartition> keys = new HashMap<>();
    private long bytes;

    /**
     * @param log runs a walk
     * @param partitions all of the topic's
     * @param bytesMax it reads them once for this many bytes of keys
     */
    SharedKeys(
            Consumer<LogWalk> log,
            List<TransferPartition> partitions,
            long bytesMax,
            BiConsumer<TransferPartition, ByteBuffer> onShared) {
        this.log = log;
        this.partitions = partitions;
        this.bytesMax = bytesMax;
        this.onShared = onShared;
    }

    void add(TransferPartition partition, ByteBuffer key) {
        if (keys.putIfAbsent(key, partition) != null) {
            onShared.accept(partition, key);
        }
        bytes += ENTRY_BYTES + key.remaining();
        if (bytes > bytesMax) {
            flush();
        }
    }

    /** Checks the keys that were added since the last call. */
    void flush() {
        for (TransferPartition partition : partitions) {
            if (!keys.values().stream().allMatch(partition::equals)) {
                log.accept(new LogWalk(partition, LogWalk.Range.ofOffsets(0, LogWalk.CURRENT_END), batch -> {
                    batch.records().forEach(record -> check(partition, record));
                    return true;
                }));
            }
        }
        keys.clear();
        bytes = 0;
    }

    private void check(TransferPartition partition, RecordView record) {
        ByteBuffer key = record.key();
        TransferPartition affected = key == null ? null : keys.get(key);
        if (key != null && affected != null && !affected.equals(partition)) {
            keys.remove(key);
            onShared.accept(affected, key);
        }
    }
}
