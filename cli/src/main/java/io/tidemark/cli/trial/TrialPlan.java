// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.trial;

import io.tidemark.client.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

/**
 * The load of a trial.
 *
 * @param name the name of the topic, the group and the link
 * @param recordsBefore acknowledged records before the source is lost, at least
 * @param recordsAfter further records, at least four per partition; up to half go to the source while it is being lost
 * @param recordsPerSecond 0 for no limit
 * @param timeout how long the trial may make no progress
 * @param values called by one thread at a time
 */
public record TrialPlan(
        String name,
        int partitions,
        int recordsBefore,
        int recordsAfter,
        int recordsPerSecond,
        Duration timeout,
        Callable<byte[]> values) {
    /** The most records of a plan. Each takes 8 bytes of heap. */
    public static final int RECORDS_MAX = 5_000_000;

    List<TopicPartition> topicPartitions() {
        return IntStream.range(0, partitions)
                .mapToObj(partition -> new TopicPartition(name, partition))
                .toList();
    }
}
