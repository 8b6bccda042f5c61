// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.engine.log.PartitionLog;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.RecordBatch;
import io.tidemark.simulator.history.History;
import io.tidemark.simulator.history.PollOperation;
import io.tidemark.simulator.invariant.AcknowledgedRecordsSurvive;
import io.tidemark.simulator.invariant.EachRecordOnce;
import io.tidemark.simulator.invariant.HistoryInvariant;
import io.tidemark.simulator.invariant.NoSkipBetweenPolls;
import io.tidemark.simulator.invariant.NoSkipInsideAPoll;
import io.tidemark.simulator.invariant.NoStepBackBetweenPolls;
import io.tidemark.simulator.invariant.NoStepBackInsideAPoll;
import io.tidemark.simulator.invariant.NothingAppearsFromNowhere;
import io.tidemark.simulator.invariant.OffsetsAreStable;
import io.tidemark.simulator.invariant.OffsetsFollowRealTime;
import io.tidemark.simulator.invariant.RefusedRecordsNeverAppear;
import io.tidemark.simulator.simulation.clients.BatchValues;
import io.tidemark.simulator.simulation.clients.SimImporter;
import io.tidemark.simulator.simulation.clients.Writes;
import io.tidemark.simulator.simulation.cluster.OriginalBatches;
import io.tidemark.simulator.simulation.cluster.Stage;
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
