// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.mutation;

import io.tidemark.engine.log.HiddenRecords;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.runtime.PartitionHost;
import io.tidemark.engine.runtime.read.RetractionIndex;
import io.tidemark.engine.runtime.tier.BlockSlice;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.StampedBatch;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.BooleanSupplier;

/** Makes uploads to the tier leave out retracted batches. Called from rewritten code, on the simulator's one thread. */
public final class HidingUploads {
    private static final Map<PartitionLog, PartitionKey> KEYS = new WeakHashMap<>();
    private static final Map<PartitionKey, HiddenRecords> HIDDEN = new HashMap<>();
    private static final RetractionIndex INDEX = new RetractionIndex();

    private HidingUploads() {}

    /** Learns to which partition a log belongs. */
    public static void noteHost(PartitionHost host) throws ReflectiveOperationException {
        Method log = PartitionHost.class.getDeclaredMethod("log");
        log.setAccessible(true);
        KEYS.put((PartitionLog) log.invoke(host), host.key());
    }

    /** Learns a partition's retractions. */
    public static void noteImage(ClusterImage image, PartitionKey key, BooleanSupplier unused) {
        HIDDEN.put(key, INDEX.of(image, key));
    }

    /** Reads as a consumer does. */
    public static LogSlice readVerified(PartitionLog log, long offset, int maxBytes, long upperOffset)
            throws IOException {
        HiddenRecords hidden = HIDDEN.getOrDefault(KEYS.get(log), HiddenRecords.NONE);
        List<StampedBatch> batches = new ArrayList<>();
        try (LogSlice slice = log.readVerified(offset, maxBytes, upperOffset)) {
            slice.forEachStamped((batch, stamp) -> batches.add(new StampedBatch(
                    hidden.extentOf(batch, stamp) == HiddenRecords.Extent.ALL
                            ? BatchSubset.placeholder(
                                    RecordBatch.baseOffset(batch),
                                    RecordBatch.endOffset(batch),
                                    RecordBatch.leaderEpoch(batch))
                            : batch,
                    stamp)));
            return new BlockSlice(batches, slice.endOffset());
        }
    }
}
