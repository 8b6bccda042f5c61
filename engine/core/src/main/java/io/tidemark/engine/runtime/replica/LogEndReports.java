// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.replica;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Reports this broker's log ends for leaderless partitions, so that the controller elects the most complete log: among
 * the eligible leader replicas after unclean stops, or among the last known ones when none is left (KIP-966).
 * One call is in flight at a time, so that thousands of partitions cannot flood a busy controller. Thread-safe.
 */
public final class LogEndReports implements Runnable {
    private final int brokerId;
    private final Sender sender;
    private final SortedMap<PartitionKey, LogEnd> gathered = new TreeMap<>();
    private boolean isSending;
    private volatile @Nullable Wanted wanted;

    private record Wanted(ClusterImage image, List<PartitionKey> keys) {}

    /**
     * What a log holds.
     *
     * @param lastEpoch leader epoch of the last record; -1 for an empty log
     * @param logEndOffset offset after the last record
     */
    public record LogEnd(int lastEpoch, long logEndOffset) {}

    /** Carries the reports to the controller; does not block. */
    @FunctionalInterface
    public interface Sender {
        /** Sends the log end offsets, and completes when the call has ended. They are resent until the image shows the result. */
        CompletionStage<?> send(SortedMap<PartitionKey, LogEnd> ends);
    }

    public LogEndReports(int brokerId, Sender sender) {
        this.brokerId = brokerId;
        this.sender = sender;
    }

    /** The partitions for which the controller is waiting for this broker's log end. Each image is searched once. */
    @SuppressWarnings("ReferenceEquality") // Comparing two images costs as much as the search.
    public List<PartitionKey> wanted(ClusterImage image) {
        Wanted known = wanted;
        if (known == null || known.image != image) {
            List<PartitionKey> keys = new ArrayList<>();
            for (TopicImage topic : image.topics().values()) {
                for (int partition = 0; partition < topic.partitions().size(); partition++) {
                    if (isWanted(topic.partitions().get(partition))) {
                        keys.add(new PartitionKey(topic.topicId(), partition));
                    }
                }
            }
            known = new Wanted(image, List.copyOf(keys));
            wanted = known;
        }
        return known.keys;
    }

    private boolean isWanted(PartitionImage partition) {
        return isCompared(partition)
                || (partition.lacksEligible() && partition.lastKnownElr().contains(brokerId));
    }

    /** Whether this broker's log is one of those that the controller compares after unclean stops. */
    public boolean isCompared(PartitionImage partition) {
        return partition.awaitsLogComparison() && partition.elr().contains(brokerId);
    }

    public synchronized void add(PartitionKey key, LogEnd end) {
        gathered.put(key, end);
    }

    @Override
    public void run() {
        SortedMap<PartitionKey, LogEnd> ends;
        synchronized (this) {
            if (isSending || gathered.isEmpty()) {
                return;
            }
            isSending = true;
            ends = new TreeMap<>(gathered);
            gathered.clear();
        }
        var unused = sender.send(ends).whenComplete((result, failure) -> {
            synchronized (this) {
                isSending = false;
            }
            run();
        });
    }
}
