// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.RetractionClient;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.warning.Names;
import io.tidemark.wire.RetractedSpans;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds and changes the rows of a retraction. */
final class Changes {
    private Changes() {}

    /** The rows with this id, except those of deleted topics, which can be neither read nor changed. At least one. */
    static List<Retraction> find(List<Retraction> all, String id, Admin admin, Operator operator) {
        List<Retraction> rows =
                all.stream().filter(row -> RetractedSpans.idOf(row).equals(id)).toList();
        if (rows.isEmpty()) {
            throw new RepairException("there is no retraction " + id + ": see 'tidemark topic retractions'");
        }
        Set<ByteString> live = admin.describeTopics(List.of()).stream()
                .map(TopicDescription::getTopicId)
                .collect(Collectors.toSet());
        List<String> deleted = rows.stream()
                .filter(row -> !live.contains(row.getTopicId()))
                .map(Retraction::getTopic)
                .distinct()
                .toList();
        String problem = "retraction " + id + " stays as it is in the deleted topic " + Names.brief(deleted)
                + "; run the command again after 'tidemark topic undelete'";
        if (rows.stream().noneMatch(row -> live.contains(row.getTopicId()))) {
            throw new RepairException(problem);
        } else if (!deleted.isEmpty()) {
            operator.warn(problem);
        }
        return rows.stream().filter(row -> live.contains(row.getTopicId())).toList();
    }

    /** A restored or mounted topic has its original's retractions under the same ids, and a command may be meant for only one of them. */
    static void requireNoCopies(List<Retraction> rows, Admin admin, String remedy) {
        Map<ByteString, String> byLineage = new HashMap<>();
        for (TopicDescription topic : admin.describeTopics(
                rows.stream().map(Retraction::getTopic).distinct().toList())) {
            Stream.concat(
                            Stream.of(topic.getTopicId()),
                            topic.getStatus().getOriginsList().stream().map(TopicOrigin::getTopicId))
                    .distinct()
                    .forEach(topicId -> {
                        String other = byLineage.put(topicId, topic.getName());
                        if (other != null) {
                            throw new RepairException("retraction " + RetractedSpans.idOf(rows.get(0))
                                    + " is in several copies of one topic: "
                                    + Names.brief(List.of(other, topic.getName())) + "; " + remedy);
                        }
                    });
        }
    }

    /** The rows that an interrupted command has stored of the planned ones; empty if there was none. */
    static List<Retraction> begun(List<Retraction> listed, List<Retraction> planned) {
        Map<String, List<Retraction>> byId =
                listed.stream().collect(Collectors.groupingBy(RetractedSpans::idOf, TreeMap::new, Collectors.toList()));
        Set<Retraction> wanted = planned.stream().map(Changes::content).collect(Collectors.toSet());
        return byId.values().stream()
                .filter(rows -> rows.stream().map(Changes::content).allMatch(wanted::contains))
                .max(Comparator.comparingInt(List::size))
                .orElse(List.of());
    }

    /** What a planned row shares with the stored one. A cluster may drop the epochs. */
    private static Retraction content(Retraction row) {
        return Retraction.newBuilder()
                .setId(row.getId()
                        .substring(Math.min(
                                row.getId().length(), RetractedSpans.idOf(row).length())))
                .setTopicId(row.getTopicId())
                .setReinstated(row.getReinstated())
                .setReason(row.getReason())
                .addAllSpans(RetractedSpans.withoutEpochs(row).getSpansList())
                .build();
    }

    /** The rows without their content, which only a new retraction needs. */
    static List<Retraction> keys(List<Retraction> rows) {
        return rows.stream()
                .map(row -> Retraction.newBuilder()
                        .setId(row.getId())
                        .setTopicId(row.getTopicId())
                        .build())
                .toList();
    }

    /**
     * Applies a validated change. Any failure may follow an attempt that was stored. Returns the fenced brokers that lack it.
     *
     * @param isAll whether the command has nothing else to do
     */
    static List<Integer> apply(RetractionClient client, RetractionChange change, List<Retraction> rows, boolean isAll) {
        try {
            return client.change(change, rows);
        } catch (TidemarkException e) {
            throw isAll
                    ? unknownOutcome(change, RetractedSpans.idOf(rows.get(0)), e)
                    : new RepairException("the repair is unfinished, and retraction " + RetractedSpans.idOf(rows.get(0))
                            + " may hide some of the records: " + e.getMessage() + "; run the command again");
        }
    }

    static RepairException unknownOutcome(RetractionChange change, String id, TidemarkException cause) {
        String state = change == RetractionChange.RETRACTION_CHANGE_REINSTATE ? " as reinstated" : "";
        return new RepairException(
                "the outcome is unknown: " + cause.getMessage() + ". The change is stored if 'tidemark topic"
                        + " retractions' lists " + id + state + "; otherwise run the command again");
    }
}
