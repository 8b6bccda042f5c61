// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.simulation.invariants;

import io.tidemark.chaos.history.History;
import io.tidemark.chaos.history.PollOperation;
import io.tidemark.chaos.invariant.AcknowledgedRecordsSurvive;
import io.tidemark.chaos.invariant.EachRecordOnce;
import io.tidemark.chaos.invariant.HistoryInvariant;
import io.tidemark.chaos.invariant.NoSkipBetweenPolls;
import io.tidemark.chaos.invariant.NoSkipInsideAPoll;
import io.tidemark.chaos.invariant.NoStepBackBetweenPolls;
import io.tidemark.chaos.invariant.NoStepBackInsideAPoll;
import io.tidemark.chaos.invariant.NothingAppearsFromNowhere;
import io.tidemark.chaos.invariant.OffsetsAreStable;
import io.tidemark.chaos.invariant.OffsetsFollowRealTime;
import io.tidemark.chaos.invariant.RefusedRecordsNeverAppear;
import io.tidemark.chaos.simulation.clients.BatchValues;
import io.tidemark.chaos.simulation.clients.SimImporter;
import io.tidemark.chaos.simulation.clients.Writes;
import io.tidemark.chaos.simulation.cluster.OriginalBatches;
import io.tidemark.chaos.simulation.cluster.Stage;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks the clients' history with the invariants that are also used for real clusters. */
public final class Histories {
    /** The invariants that allow a client to have concurrent operations. */
    private static final List<HistoryInvariant> JUDGES = List.of(
            new AcknowledgedRecordsSurvive(),
            new EachRecordOnce(),
            new OffsetsAreStable(),
            new RefusedRecordsNeverAppear(),
            new NothingAppearsFromNowhere(),
            new OffsetsFollowRealTime(),
            new NoSkipInsideAPoll(),
            new NoStepBackInsideAPoll(),
            new NoSkipBetweenPolls(),
            new NoStepBackBetweenPolls());

    private Histories() {}

    public static void check(Stage stage, Writes writes) {
        for (TopicImage topic : stage.quorum().image().topics().values()) {
            if (topic.name().equals(SimImporter.TOPIC)) {
                // No producer wrote it; SimArchiver compares it with its source.
                continue;
            }
            for (int number = 0; number < topic.partitions().size(); number++) {
                PartitionImage partition = topic.partitions().get(number);
                PartitionKey key = new PartitionKey(topic.topicId(), number);
                PartitionLog log = partition.hasLeader()
                        ? stage.machines().get(partition.leader()).disk().log(key)
                        : null;
                if (log != null && stage.keptEndOffset(key, Integer.MAX_VALUE) > 0) {
                    check(stage, key, log, writes);
                }
            }
        }
    }

    private static void check(Stage stage, PartitionKey key, PartitionLog log, Writes writes) {
        List<PollOperation.Seen> finalRead = new ArrayList<>();
        OriginalBatches originals = stage.oracle().truth(key).originals();
        try {
            originals.scan(log, 0, batch -> {
                long unused = BatchValues.readInto(finalRead, batch, 0);
            });
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        JudgedHistory history = new JudgedHistory(writes.operations(key), finalRead, lostValues(stage, key));
        stage.world().reached("history judged");
        violations(history, log.logStartOffset(), originals.compactedEndOffset())
                .forEach((name, found) -> stage.world()
                        .violated(
                                "history " + name, key + ": " + found.get(0) + " and " + (found.size() - 1) + " more"));
    }

    /** Returns the values that a leader appended above the offset that a later unclean election kept. */
    private static Set<Long> lostValues(Stage stage, PartitionKey key) {
        List<PollOperation.Seen> lost = new ArrayList<>();
        stage.oracle()
                .truth(key)
                .originals()
                .appended()
                .all()
                .filter(batch ->
                        RecordBatch.endOffset(batch) > stage.keptEndOffset(key, RecordBatch.leaderEpoch(batch)))
                .forEach(batch -> {
                    long unused = BatchValues.readInto(lost, batch, 0);
                });
        return lost.stream().map(PollOperation.Seen::value).collect(Collectors.toSet());
    }

    /** By invariant. Deleted records may be missing, and a reader may also skip compacted ones. */
    static Map<String, List<String>> violations(JudgedHistory judged, long logStartOffset, long compactedEndOffset) {
        History stored = judged.withRecordsFrom(logStartOffset);
        History readable = compactedEndOffset > logStartOffset ? judged.withRecordsFrom(compactedEndOffset) : stored;
        Map<String, List<String>> found = new LinkedHashMap<>();
        for (HistoryInvariant invariant : JUDGES) {
            boolean forbidsGaps = invariant instanceof NoSkipInsideAPoll || invariant instanceof NoSkipBetweenPolls;
            List<String> violations = invariant.violations(forbidsGaps ? readable : stored);
            if (!violations.isEmpty()) {
                found.put(invariant.getClass().getSimpleName(), violations);
            }
        }
        return found;
    }
}
