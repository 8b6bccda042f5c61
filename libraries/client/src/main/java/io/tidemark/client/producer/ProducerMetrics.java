// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;

/** The counters and gauges of one producer. Thread-safe. */
final class ProducerMetrics {
    final LongAdder acknowledgedRecords = new LongAdder();
    final LongAdder failedRecords = new LongAdder();
    final LongAdder retriedRecords = new LongAdder();
    final LongAdder requests = new LongAdder();
    final LongAdder sentBytes = new LongAdder();
    final LongAdder responses = new LongAdder();
    final LongAdder responseTimeMs = new LongAdder();

    Map<String, Long> snapshot(BufferMemory memory) {
        Map<String, Long> values = new TreeMap<>();
        values.put("record-ack-total", acknowledgedRecords.sum());
        values.put("record-error-total", failedRecords.sum());
        values.put("record-retry-total", retriedRecords.sum());
        values.put("request-total", requests.sum());
        values.put("outgoing-byte-total", sentBytes.sum());
        values.put("response-total", responses.sum());
        values.put("response-time-ms-total", responseTimeMs.sum());
        values.put("buffer-available-bytes", (long) memory.freeBytes());
        return Collections.unmodifiableMap(values);
    }
}
