// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.v1.DescribeReplicasResponse;
import io.tidemark.v1.ReplicaDescription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Finds the topics that were recently written with acks=0, or with acks=1 while they were not flushed. */
final class WeakWrites {
    private static final Duration RECENT = Duration.ofHours(1);

    private final SortedMap<String, Long> newestAgeMs = new TreeMap<>();

    /** Adds one broker's report on the partitions that it has led. */
    void add(DescribeReplicasResponse report) {
        for (ReplicaDescription replica : report.getReplicasList()) {
            if (replica.hasSinceWeakWriteMs() && replica.getSinceWeakWriteMs() <= RECENT.toMillis()) {
                newestAgeMs.merge(replica.getTopic(), replica.getSinceWeakWriteMs(), Math::min);
            }
        }
    }

    /** A finding for each of these topics; for all topics if none is named. */
    List<Finding> findings(Collection<String> topics) {
        List<Finding> findings = new ArrayList<>();
        newestAgeMs.forEach((topic, ageMs) -> {
            if (topics.isEmpty() || topics.contains(topic)) {
                findings.add(new Finding(
                        FindingCode.TOPIC_WRITTEN_WITHOUT_ACKS_ALL,
                        Resource.topic(topic),
                        "was written without acks=all "
                                + Duration.ofMillis(ageMs).toMinutes()
                                + " minute(s) ago: such records can be lost when the leader fails",
                        "set acks=all in its producers"));
            }
        });
        return findings;
    }
}
