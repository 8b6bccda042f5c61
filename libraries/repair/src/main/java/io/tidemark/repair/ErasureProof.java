// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.RetractionClient;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.ErasedCopy;
import io.tidemark.v1.ListRetractionsRequest;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicListing;
import io.tidemark.wire.ErasedCopies;
import io.tidemark.wire.RetractedSpans;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The state of a cluster's erasures in every copy that it knows. */
public final class ErasureProof {
    private static final String CLEAN = "clean";
    private static final String PENDING = "pending";
    private static final String PURGED = "purged-topic";

    private final Map<ByteString, BackupStatus> statuses;
    private final Set<ByteString> live;
    private final List<TopicListing> deleted;
    private final List<BrokerDescription> brokers;
    private final List<Retraction> rows;

    /** One erasure in one topic. */
    public record Erasure(
            String id,
            String topic,
            long records,
            long timeMs,
            String author,
            String reason,
            boolean clean,
            List<Copy> copies) {}

    /** The state is clean, pending or dismissed. */
    public record Copy(String name, String state, String reason) {
        /** Whether it is pending, and removes the bytes by itself. */
        public boolean isAdvancing() {
            return state.equals(PENDING)
                    && (name.equals(ErasedCopies.REPLICAS) || name.startsWith(ErasedCopies.STANDBY));
        }
    }

    /** Asks the cluster. A row that is listed after the statuses can only look less advanced than it is. */
    public ErasureProof(Admin admin, RetractionClient retractions) {
        // This empty change returns once the node is up to date, so that it lists every erasure.
        admin.alterTopics(List.of());
        statuses = admin.describeBackups().getStatusesList().stream()
                .collect(Collectors.toMap(BackupStatus::getTopicId, status -> status));
        rows = retractions
                .list(ListRetractionsRequest.newBuilder()
                        .setWithRetired(true)
                        .setWithoutSpans(true)
                        .build())
                .getRetractionsList()
                .stream()
                .filter(Retraction::getErased)
                .sorted(Comparator.comparingLong(Retraction::getTimeMs))
                .toList();
        live = admin.listTopics().stream().map(TopicListing::getTopicId).collect(Collectors.toSet());
        deleted = admin.listDeletedTopics();
        brokers = admin.describeCluster().getBrokersList();
    }

    /** Oldest first; of one topic and its dead letters, unless the name is empty. */
    public List<Erasure> erasures(String topic) {
        Map<List<Object>, Retraction> joined = new LinkedHashMap<>();
        for (Retraction row : rows(topic)) {
            joined.merge(List.of(RetractedSpans.idOf(row), row.getTopicId()), row, (first, next) -> next.toBuilder()
                    .setRecordCount(first.getRecordCount() + next.getRecordCount())
                    .build());
        }
        return joined.values().stream()
                .map(row -> new Erasure(
                        RetractedSpans.idOf(row),
                        row.getTopic(),
                        row.getRecordCount(),
                        row.getTimeMs(),
                        row.getAuthor(),
                        row.getReason(),
                        isClean(row),
                        copies(row)))
                .toList();
    }

    private List<Retraction> rows(String topic) {
        Set<String> own = rows.stream()
                .filter(row -> row.getTopic().equals(topic))
                .map(RetractedSpans::idOf)
                .collect(Collectors.toSet());
        return rows.stream()
                .filter(row -> topic.isEmpty()
                        || row.getTopic().equals(topic)
                        || (row.getId().contains(ErasurePlan.LETTERS) && own.contains(row.getPartOf())))
                .filter(row -> row.getUnconfirmed() || live.contains(row.getTopicId()) || isDeleted(row))
                .toList();
    }

    private boolean isDeleted(Retraction row) {
        return deleted.stream().anyMatch(topic -> topic.getTopicId().equals(row.getTopicId()));
    }

    /** Whether no copy is pending. */
    public boolean isClean(Retraction row) {
        return copies(row).stream().noneMatch(copy -> copy.state.equals(PENDING));
    }

    /** The reports by which an operator vouches for a copy, in the topics in which it is pending. */
    public List<BackupStatus> dismissals(String topic, String name) {
        return rows(topic).stream()
                .filter(row ->
                        copies(row).stream().anyMatch(copy -> copy.name.equals(name) && copy.state.equals(PENDING)))
                .map(row -> BackupStatus.newBuilder()
                        .setTopicId(row.getTopicId())
                        .addCopies(ErasedCopy.newBuilder().setName(name).setDismissed(true))
                        .build())
                .distinct()
                .toList();
    }

    /** The reports that lift the rate limit of the pending replicas and standbys. */
    public List<BackupStatus> hurries(String topic) {
        return rows(topic).stream()
                .flatMap(row -> copies(row).stream()
                        .filter(Copy::isAdvancing)
                        .map(copy -> ErasedCopies.hurry(row.getTopicId(), copy.name)))
                .distinct()
                .toList();
    }

    private List<Copy> copies(Retraction row) {
        if (row.getUnconfirmed()) {
            return List.of(new Copy(
                    PURGED,
                    PENDING,
                    "the topic was purged before every copy had confirmed; prune its backups, delete it on standbys, and"
                            + " dismiss this"));
        }
        BackupStatus status = statuses.getOrDefault(row.getTopicId(), BackupStatus.getDefaultInstance());
        List<Copy> copies = new ArrayList<>();
        boolean isOnDisks = ErasedCopies.named(status, ErasedCopies.REPLICAS).getErasedUntilMs() < row.getTimeMs();
        for (ErasedCopy copy : ErasedCopies.of(status)) {
            if (copy.getErasedUntilMs() >= row.getTimeMs()) {
                copies.add(new Copy(copy.getName(), CLEAN, ""));
            } else if (copy.getName().equals(ErasedCopies.REPLICAS)) {
                copies.addAll(ownCopies(row, status));
            } else if (!(isOnDisks && copy.getName().equals(ErasedCopies.TIER))) {
                copies.add(new Copy(copy.getName(), copy.getDismissed() ? "dismissed" : PENDING, reason(copy)));
            }
        }
        for (TopicListing topic : deleted) {
            // Every erasure came after the deletion of a topic that had the same name.
            if (!topic.getTopicId().equals(row.getTopicId())
                    && live.contains(row.getTopicId())
                    && RelatedTopics.isFormer(topic.getName(), Set.of(row.getTopic()))) {
                copies.add(new Copy(
                        "deleted-" + topic.getName(),
                        PENDING,
                        "this deleted topic may have the records until its purge"));
            }
        }
        return copies;
    }

    private static String reason(ErasedCopy copy) {
        return !copy.getReason().isEmpty()
                ? copy.getReason()
                : copy.getName().startsWith(ErasedCopies.BACKUP)
                        ? "it needs a backup, and then 'tidemark backup prune --record'"
                        : "run 'tidemark mirror describe' and 'tidemark topic erasures' on that cluster";
    }

    private List<Copy> ownCopies(Retraction row, BackupStatus status) {
        if (isDeleted(row)) {
            return List.of(new Copy(
                    ErasedCopies.REPLICAS, PENDING, "the topic is deleted, and keeps its files until its purge"));
        }
        List<Copy> copies = new ArrayList<>();
        String tier = "";
        for (BrokerDescription broker : brokers) {
            ErasedCopy report = ErasedCopies.named(status, ErasedCopies.BROKER + broker.getBrokerId());
            String reason = broker.getFenced()
                    ? "it is down, and erases when it returns; unregister it if it will not"
                    : report.getReason();
            if (!reason.isEmpty()) {
                copies.add(new Copy(report.getName(), PENDING, reason));
            }
            tier = tier.isEmpty() ? report.getTierReason() : tier;
        }
        copies.add(0, new Copy(ErasedCopies.REPLICAS, PENDING, "not every broker and leader has confirmed"));
        if (!tier.isEmpty()) {
            copies.add(new Copy(ErasedCopies.TIER, PENDING, tier));
        }
        return copies;
    }
}
