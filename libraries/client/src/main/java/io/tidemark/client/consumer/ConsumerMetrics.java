// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;

/** The counters and gauges of one consumer. Thread-safe. */
final class ConsumerMetrics {
    final LongAdder records = new LongAdder();
    final LongAdder fetchedBytes = new LongAdder();
    final LongAdder fetches = new LongAdder();
    final LongAdder failedFetches = new LongAdder();
    final LongAdder commits = new LongAdder();
    final LongAdder failedCommits = new LongAdder();
    final LongAdder rebalances = new LongAdder();
    volatile long assignedPartitions;
    volatile long maxLag;

    Map<String, Long> snapshot() {
        Map<String, Long> values = new TreeMap<>();
        values.put("records-consumed-total", records.sum());
        values.put("incoming-byte-total", fetchedBytes.sum());
        values.put("fetch-total", fetches.sum());
        values.put("fetch-error-total", failedFetches.sum());
        values.put("commit-total", commits.sum());
        values.put("commit-error-total", failedCommits.sum());
        values.put("rebalance-total", rebalances.sum());
        values.put("assigned-partitions", assignedPartitions);
        values.put("records-lag-max", maxLag);
        return Collections.unmodifiableMap(values);
    }
}
