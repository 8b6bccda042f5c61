// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.capture;

import com.google.protobuf.ByteString;
import io.tidemark.backup.catalog.PossibleLoss;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.format.Index;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** The catalog rows and log start changes that the next commit will hold. */
final class PendingChanges {
    final SortedMap<UUID, TopicHistory> topics = new TreeMap<>();
    final SortedMap<Integer, Timeline> timelines = new TreeMap<>();
    final List<Index.LogStart> logStarts = new ArrayList<>();
    final List<List<Long>> interludes = new ArrayList<>();

    /** The times within which the cluster has been found to have lost history. */
    final List<Window> rollbacks = new ArrayList<>();

    /** The times of which the cluster has been found to have no record. */
    final List<Window> stops = new ArrayList<>();

    /** The partitions that have gained a possible loss, by its cause. */
    final Map<PossibleLoss.Cause, Set<String>> possibleLosses = new EnumMap<>(PossibleLoss.Cause.class);

    /** Whether the filter left out a topic of the last listing, or the group offsets are hidden. */
    boolean leavesOutTopics;

    /** The ids of the topics of the last listing that are not backed up. */
    Set<ByteString> unselectedTopics = Collections.emptySet();

    /** Counts the reads that failed. The cluster cannot have been rolled back without one. */
    long failedReads;

    /** Until when all partitions had been read at the last commit; 0 if unknown. */
    long sharedUntilMs;

    /** The previous run's last commit, by its own clock; 0 if unknown. */
    long resumedFromMs;

    private int nextTimelineId;
    private long lastEventMs;

    PendingChanges(int nextTimelineId) {
        this.nextTimelineId = nextTimelineId;
    }

    Timeline open(UUID topicId, int partition, long fromMs, long firstArrivalMs, long offset, Timeline.Resume resume) {
        onEvent(Math.max(fromMs, resume.openedMs()));
        return put(new Timeline(
                nextTimelineId++,
                topicId,
                partition,
                fromMs,
                firstArrivalMs,
                offset,
                offset,
                0,
                -1,
                List.of(),
                resume));
    }

    Timeline put(Timeline timeline) {
        timelines.put(timeline.id(), timeline);
        return timeline;
    }

    /** Notes a change that takes effect in the catalog at the time it was seen. */
    void onEvent(long seenMs) {
        lastEventMs = Math.max(lastEventMs, seenMs);
    }

    void onPossibleLoss(PossibleLoss.Cause cause, String partition) {
        possibleLosses.computeIfAbsent(cause, unused -> new HashSet<>()).add(partition);
    }

    long lastEventMs() {
        return lastEventMs;
    }

    void clear() {
        topics.clear();
        timelines.clear();
        logStarts.clear();
        interludes.clear();
        rollbacks.clear();
        stops.clear();
        possibleLosses.clear();
    }
}
