// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.memory;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.tidemark.record.BatchRecords;
import java.lang.management.ManagementFactory;

/**
 * The sizes that follow from the memory of a node. Each budget can reach its size, but a common pool bounds them together.
 *
 * @param heapBytes the maximum heap size
 * @param directBytes the maximum size of direct memory
 */
public record MemoryLimits(long heapBytes, long directBytes) {
    private static final MemoryLimits JVM = readJvm();

    /** The limits that {@code -Xmx} and {@code -XX:MaxDirectMemorySize} set for this process. */
    public static MemoryLimits ofJvm() {
        return JVM;
    }

    private static MemoryLimits readJvm() {
        long heap = Runtime.getRuntime().maxMemory();
        // Without the option, the JVM allows as much direct memory as heap.
        return new MemoryLimits(heap, jvmOption("MaxDirectMemorySize", heap));
    }

    /** A size option of this JVM, or the fallback if it is unset or unknown. */
    static long jvmOption(String name, long fallback) {
        try {
            HotSpotDiagnosticMXBean vm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            long value = vm == null ? 0 : Long.parseLong(vm.getVMOption(name).getValue());
            return value > 0 ? value : fallback;
        } catch (IllegalArgumentException | LinkageError notHotSpot) {
            return fallback;
        }
    }

    long of(Budget budget) {
        return budget.ceiling(heapBytes, directBytes);
    }

    /** Writes that are not acknowledged yet. */
    public long produceBytes() {
        return of(Budget.PRODUCE);
    }

    /** The largest Kafka request, where that is more than the size which every node accepts. Kafka's own limit is 100 MiB. */
    public long largeRequestBytes() {
        return of(Budget.LARGE_RECEIVE);
    }

    /** Batches that stay on the heap after their append, for followers and consumers at the log end. */
    public long recentBatchBytes() {
        return of(Budget.RECENT_BATCHES);
    }

    /** Transactional ids. The participants of their open transactions get half as much again. */
    public long transactionBytes() {
        return of(Budget.TRANSACTION_IDS);
    }

    /** The objects that one request may be parsed into, or one response built from. Capped, since a larger heap has more threads that parse. */
    public long messageObjectBytes() {
        return Math.min(64L << 20, heapBytes / 16);
    }

    /** The size to which one batch may decompress. */
    public int decompressedBytes() {
        return (int) Math.min(BatchRecords.DECOMPRESSED_MAX_BYTES, heapBytes / 16);
    }

    /** The HTTP/2 flow control window of one inbound stream. */
    public int windowBytes() {
        return (int) Math.max(64 << 10, Math.min(4 << 20, directBytes / 128));
    }

    /** Client connections. */
    public int connections() {
        return (int) of(Budget.CONNECTIONS);
    }

    /** The partitions of which users get shares. */
    public int partitions() {
        return (int) (heapBytes / (32 << 10));
    }

    /** Open calls of all clients together. */
    public int calls() {
        return (int) of(Budget.CALLS);
    }
}
