// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.util.Map;
import java.util.TreeMap;

/**
 * What both clients are told.
 *
 * @param batchBytes size at which a batch is sent
 * @param lingerMs how long a batch waits for more records
 * @param compression the value of {@code compression.type}
 * @param isTuned whether Kafka's client lets the kernel size its send buffer
 */
public record ProducerSettings(int batchBytes, int lingerMs, String compression, boolean isTuned) {
    /** The batch size and linger that Kafka's producer has by default. */
    public static final ProducerSettings KAFKA_DEFAULT = new ProducerSettings(16_384, 5);

    private static final int BUFFER_BYTES = 32 << 20;

    /** Without compression or further tuning. */
    public ProducerSettings(int batchBytes, int lingerMs) {
        this(batchBytes, lingerMs, "none", false);
    }

    static ProducerSettings tuned(int batchBytes, String compression) {
        return new ProducerSettings(batchBytes, 20, compression, true);
    }

    /** The settings by the names that both clients know. */
    public Map<String, String> values() {
        Map<String, String> values = new TreeMap<>();
        values.put("acks", "all");
        values.put("enable.idempotence", "true");
        values.put("compression.type", compression);
        values.put("batch.size", String.valueOf(batchBytes));
        values.put("linger.ms", String.valueOf(lingerMs));
        values.put("buffer.memory", String.valueOf(BUFFER_BYTES));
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
