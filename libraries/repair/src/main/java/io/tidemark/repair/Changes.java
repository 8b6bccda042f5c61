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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds and changes the rows of a retraction. */
final class Changes {
    private Changes() {}

    /** The rows with this id, except those of deleted topics, which can be neither read nor changed. At least one. */
    static List<Retraction> find(List<Retraction> all, String id, Admin admin, Operator operator) {
        List<Retraction> rows =
                all.stream().filter(row -> row.getId().equals(id)).toList();
        if (rows.isEmpty()) {
            throw new RepairException("there is no retraction " + id + ": see 'tidemark topic retractions'");
        }
        Set<ByteString> live = admin.describeTopics(List.of()).stream()
                .map(TopicDescription::getTopicId)
                .collect(Collectors.toSet());
        List<String> deleted = rows.stream()
                .filter(row -> !live.contains(row.getTopicId()))
                .map(Retraction::getTopic)
                .toList();
        String problem = "retraction " + id + " stays as it is in the deleted topic " + Names.brief(deleted)
                + "; run the command again after 'tidemark topic undelete'";
        if (deleted.size() == rows.size()) {
            throw new RepairException(problem);
        } else if (!deleted.isEmpty()) {
            operator.warn(problem);
        }
        return rows.stream().filter(row -> live.contains(row.getTopicId())).toList();
    }

    /** A restored or mounted topic has its original's retractions under the same ids, and a command may be meant for only one of them. */
    static void requireNoCopies(List<Retraction> rows, Admin admin, String remedy) {
        Map<ByteString, String> byLineage = new HashMap<>();
        for (TopicDescription topic :
                admin.describeTopics(rows.stream().map(Retraction::getTopic).toList())) {
            Stream.concat(
                            Stream.of(topic.getTopicId()),
                            topic.getStatus().getOriginsList().stream().map(TopicOrigin::getTopicId))
                    .distinct()
                    .forEach(topicId -> {
                        String other = byLineage.put(topicId, topic.getName());
                        if (other != null) {
                            throw new RepairException(
                                    "retraction " + rows.get(0).getId() + " is in several copies of one topic: "
                                            + Names.brief(List.of(other, topic.getName())) + "; " + remedy);
                        }
                    });
        }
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

    /** Applies a validated change. Any failure may follow an attempt that was stored. Returns the fenced brokers that lack it. */
    static List<Integer> apply(RetractionClient client, RetractionChange change, List<Retraction> rows) {
        try {
            return client.change(change, rows);
        } catch (TidemarkException e) {
            throw unknownOutcome(change, rows.get(0).getId(), e);
        }
    }

    static RepairException unknownOutcome(RetractionChange change, String id, TidemarkException cause) {
        String state = change == RetractionChange.RETRACTION_CHANGE_REINSTATE ? " as reinstated" : "";
        return new RepairException(
                "the outcome is unknown: " + cause.getMessage() + ". The change is stored if 'tidemark topic"
                        + " retractions' lists " + id + state + "; otherwise run the command again");
    }
}
