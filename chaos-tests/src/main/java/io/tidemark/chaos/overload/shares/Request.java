// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload.shares;

import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * An encoded request, and the contents that both protocols share.
 *
 * @param headers the HTTP/2 headers of a gRPC call, with its path
 * @param bytes with their length prefix; empty for a call that stays open without a message
 */
record Request(Map<String, String> headers, ByteBuffer bytes) {
    static final String METADATA = "m".repeat(4_000);
    static final int PROTOCOL_BYTES = 60_000;
    static final int TOPIC_PARTITIONS = 10;

    static ByteBuffer largeBatch() {
        return batch(new BatchBuilder(Compression.NONE), 900_000);
    }

    static ByteBuffer firstBatchOf(long producerId) {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        builder.producer((1L << 40) + producerId, (short) 0, 0);
        return batch(builder, 1);
    }

    private static ByteBuffer batch(BatchBuilder builder, int valueBytes) {
        builder.append(System.currentTimeMillis(), null, new byte[valueBytes], List.of());
        return builder.build(0, -1);
    }

    static List<String> deniedTopics(long number) {
        return IntStream.range(0, 20)
                .mapToObj(i -> "secret-" + number + "-" + i)
                .toList();
    }

    static String greedyName(long number) {
        return SharedCluster.GREEDY + "-" + number;
    }

    static IntStream widePartitions() {
        return IntStream.range(0, SharedCluster.WIDE_PARTITIONS);
    }
}
