// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.util.Map;
import java.util.TreeMap;

/**
 * The settings that both systems' producers get.
 *
 * @param batchBytes size at which a batch is sent
 * @param lingerMs how long a batch waits for more records
 * @param compression the value of {@code compression.type}
 * @param isTuned whether Kafka's client lets the kernel size its send buffer
 * @param bufferBytes the value of {@code buffer.memory}
 */
public record ProducerSettings(int batchBytes, int lingerMs, String compression, boolean isTuned, int bufferBytes) {
    /** The batch size and linger that Kafka's producer has by default. */
    public static final ProducerSettings KAFKA_DEFAULT = new ProducerSettings(16_384, 5);

    private static final int BUFFER_BYTES = 32 << 20;

    /** Five in flight, and the one that is being filled. */
    private static final int BATCHES_PER_PARTITION = 6;

    /** Without compression or further tuning. */
    public ProducerSettings(int batchBytes, int lingerMs) {
        this(batchBytes, lingerMs, "none", false, BUFFER_BYTES);
    }

    static ProducerSettings tuned(int batchBytes, String compression) {
        return new ProducerSettings(batchBytes, 20, compression, true, BUFFER_BYTES);
    }

    /**
     * With enough buffer memory to write to this many partitions at once. Kafka's producer reserves a whole batch size for each
     * batch, and sends nearly empty batches once its buffer is exhausted.
     */
    ProducerSettings withRoomFor(int partitions) {
        int needed = BATCHES_PER_PARTITION * partitions * batchBytes;
        return new ProducerSettings(batchBytes, lingerMs, compression, isTuned, Math.max(bufferBytes, needed));
    }

    /** The settings by the names that both clients know. */
    public Map<String, String> values() {
        Map<String, String> values = new TreeMap<>();
        values.put("acks", "all");
        values.put("enable.idempotence", "true");
        values.put("compression.type", compression);
        values.put("batch.size", String.valueOf(batchBytes));
        values.put("linger.ms", String.valueOf(lingerMs));
        values.put("buffer.memory", String.valueOf(bufferBytes));
        values.put("max.request.size", String.valueOf(TopicSpec.MAX_BATCH_BYTES));
        values.put("max.in.flight.requests.per.connection", "5");
        return values;
    }

    /** {@link #values} and the settings that only Kafka's client has. */
    public Map<String, String> kafkaValues() {
        Map<String, String> values = values();
        if (isTuned) {
            values.put("send.buffer.bytes", "-1");
        }
        return values;
    }
}
