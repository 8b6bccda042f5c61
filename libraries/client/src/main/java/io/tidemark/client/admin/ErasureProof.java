// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import com.google.protobuf.ByteString;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.ErasedCopy;
import io.tidemark.v1.PurgedCopy;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicListing;
import io.tidemark.v1.TopicState;
import io.tidemark.wire.ErasedCopies;
import io.tidemark.wire.ErasureCoverage;
import io.tidemark.wire.RelatedTopics;
import io.tidemark.wire.ReservedNames;
import io.tidemark.wire.RetractedSpans;
import io.tidemark.wire.TopicStates;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The state of a cluster's erasures in every copy that it knows. */
public final class ErasureProof {
    /** Is in the id of the rows for an erasure's dead letters. */
    public static final String LETTERS = "-letters";

    /** What follows the name of a deleted copy. */
    public static final String DELETED =
            "may have the records until its purge; purge it, or undelete it and repeat the erasure";

    private static final String SET_ASIDE =
            "this topic was set aside, so that cluster no longer copies it; dismiss it once"
                    + " 'tidemark topic erasures' lists this erasure as clean there";
    private static final String REPLACED =
            "it had objects in a store that 'tidemark tier init' has replaced; delete that store, and dismiss this";

    private static final String TOPIC = "topic-";
    private static final String DISMISSED = "dismissed";
    private static final String CLEAN = "clean";
    private static final String PENDING = "pending";
    private static final String PURGED = "purged-topic";

    private final Map<ByteString, BackupStatus> statuses;
    private final Map<ByteString, TopicDescription> live = new LinkedHashMap<>();
    private final List<TopicListing> deleted;
    private final List<BrokerDescription> brokers;
    private final List<Retraction> rows;
    private final List<PurgedCopy> purged;
    private final ErasureCoverage coverage;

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
            return canHurry()
                    || (state.equals(PENDING)
                            && name.startsWith(ErasedCopies.PURGED)
                            && !List.of(ErasedCopies.VERSIONS, REPLACED).contains(reason));
        }

        private boolean canHurry() {
            return state.equals(PENDING)
                    && !reason.equals(SET_ASIDE)
                    && (name.equals(ErasedCopies.REPLICAS) || name.startsWith(ErasedCopies.STANDBY));
        }
    }

    /** A row that is listed after the statuses can only look less advanced than it is. */
    private ErasureProof(Admin admin) {
        statuses = admin.describeBackups().getStatusesList().stream()
                .collect(Collectors.toMap(BackupStatus::getTopicId, status -> status));
        rows = admin.listErasures();
        RelatedTopics.describe(admin.listTopics()).forEach(topic -> live.put(topic.getTopicId(), topic));
        deleted = admin.listDeletedTopics();
        // In this order, a copy that is purged meanwhile is in one of the lists.
        purged = rows.isEmpty() ? List.of() : admin.describeBackups().getPurgedCopiesList();
        brokers = admin.describeCluster().getBrokersList();
        coverage = new ErasureCoverage(List.copyOf(live.values()), RelatedTopics.describe(deleted), rows);
    }

    /** Asks the cluster, which needs its quorum. */
    public static ErasureProof of(Admin admin) {
        // This empty change returns once the node is up to date, so that it lists every erasure.
        admin.alterTopics(List.of());
        return new ErasureProof(admin);
    }

    /** Needs no quorum, but may lack the latest erasures. */
    public static ErasureProof possiblyStale(Admin admin) {
        return new ErasureProof(admin);
    }

    /** What follows the name of a copy that an erasure has not searched. */
    public static String unsearched(TopicDescription copy, String erasureId) {
        if (copy.getStatus().getState() == TopicState.TOPIC_STATE_RESTORING) {
            return "is an unfinished restore that may have the records; repeat its command to finish it, or purge it";
        }
        return "is a copy that may have the records; "
                + (TopicStates.isCopy(copy.getStatus().getState())
                        ? "it takes its erasures from its original, so erase them there, and then run"
                        : "erase them in it with --repeat " + erasureId + ".CHECK, or if it has none, run")
                + " 'tidemark topic erasures --dismiss " + TOPIC + copy.getName() + "'";
    }

    /** Oldest first; of one topic, its copies and its dead letters, unless the name is empty. */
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
        List<Retraction> own =
                rows.stream().filter(row -> row.getTopic().equals(topic)).toList();
        Set<String> ids = own.stream().map(RetractedSpans::idOf).collect(Collectors.toSet());
        Set<ByteString> copies = own.stream()
                .flatMap(row -> coverage.related(row).stream())
                .map(TopicDescription::getTopicId)
                .collect(Collectors.toSet());
        return rows.stream()
                .filter(row -> topic.isEmpty()
                        || row.getTopic().equals(topic)
                        || (ids.contains(RetractedSpans.idOf(row))
                                && (row.getId().contains(LETTERS)
                                        || (row.getUnconfirmed() && wasCopyOf(row, topic))
                                        || copies.contains(row.getTopicId()))))
                .filter(row -> !copies(row).isEmpty())
                .toList();
    }

    /** Of a purged topic. A standby's row has only the origins of its source's topic, so the name counts too. */
    private boolean wasCopyOf(Retraction row, String topic) {
        return ReservedNames.formerName(row.getTopic()).equals(topic)
                || coverage.related(row).stream()
                        .anyMatch(other -> other.getName().equals(topic));
    }

    private boolean isDeleted(Retraction row) {
        return deleted.stream().anyMatch(topic -> topic.getTopicId().equals(row.getTopicId()));
    }

    /** Whether no copy is pending. */
    public boolean isClean(Retraction row) {
        return copies(row).stream().noneMatch(copy -> copy.state.equals(PENDING));
    }

    /**
     * The reports by which an operator vouches for a copy, in the topics in which it is pending.
     *
     * @param isGone whether that also holds for later erasures
     */
    public List<BackupStatus> dismissals(String topic, String name, boolean isGone) {
        if (name.startsWith(ErasedCopies.PURGED)) {
            return rows(topic).stream()
                    .flatMap(this::purged)
                    .filter(copy -> name.equals(ErasedCopies.PURGED + copy.getTopic()))
                    .map(copy -> dismissal(copy.getTopicId(), name, false))
                    .distinct()
                    .toList();
        }
        return rows(topic).stream()
                .filter(row ->
                        copies(row).stream().anyMatch(copy -> copy.name.equals(name) && copy.state.equals(PENDING)))
                .map(row -> coverage.lacking(row)
                        .filter(copy -> live.containsKey(copy.getTopicId()) && name.equals(TOPIC + copy.getName()))
                        .map(copy -> dismissal(copy.getTopicId(), ErasedCopies.vouched(row), false))
                        .findAny()
                        .orElse(dismissal(row.getTopicId(), name, isGone)))
                .distinct()
                .toList();
    }

    private static BackupStatus dismissal(ByteString topicId, String name, boolean isGone) {
        return BackupStatus.newBuilder()
                .setTopicId(topicId)
                .addCopies(
                        ErasedCopy.newBuilder().setName(name).setDismissed(true).setGone(isGone))
                .build();
    }

    /** The reports that lift the rate limit of the pending replicas and standbys. */
    public List<BackupStatus> hurries(String topic) {
        return rows(topic).stream()
                .flatMap(row -> copies(row).stream()
                        .filter(Copy::canHurry)
                        .map(copy -> ErasedCopies.hurry(row.getTopicId(), copy.name)))
                .distinct()
                .toList();
    }

    private List<Copy> copies(Retraction row) {
        return Stream.of(
                        reporting(row).stream(),
                        coverage.lacking(row).map(topic -> otherTopic(row, topic)),
                        purged(row).map(this::remains).distinct())
                .flatMap(copies -> copies)
                .toList();
    }

    private Stream<PurgedCopy> purged(Retraction row) {
        return purged.stream().filter(copy -> ErasureCoverage.lacks(copy, row));
    }

    private Copy remains(PurgedCopy copy) {
        List<Integer> awaited = brokers.stream()
                .map(BrokerDescription::getBrokerId)
                .filter(id -> !copy.getCleanBrokerIdsList().contains(id))
                .toList();
        String reason = "the topic is purged, but brokers " + awaited + " have not confirmed that its files"
                + (copy.getTiered() ? " and its objects in the tier" : "")
                + " are gone; start or unregister a broker that is down"
                + (copy.getTiered()
                        ? ", and check that all reach the tier's store, or replace it with 'tidemark tier init'"
                        : "");
        String kept = copy.getInReplacedStore() ? REPLACED : ErasedCopies.VERSIONS;
        return new Copy(
                ErasedCopies.PURGED + copy.getTopic(),
                PENDING,
                awaited.isEmpty() && ErasedCopies.isKeptInStore(copy) ? kept : reason);
    }

    private Copy otherTopic(Retraction row, TopicDescription topic) {
        if (!live.containsKey(topic.getTopicId())) {
            return new Copy("deleted-" + topic.getName(), PENDING, "it " + DELETED);
        }
        BackupStatus status = statuses.getOrDefault(topic.getTopicId(), BackupStatus.getDefaultInstance());
        return ErasedCopies.named(status, ErasedCopies.vouched(row)).getDismissed()
                ? new Copy(TOPIC + topic.getName(), DISMISSED, "")
                : new Copy(TOPIC + topic.getName(), PENDING, "it " + unsearched(topic, RetractedSpans.idOf(row)));
    }

    /** The copies of the row's own topic; none if that was purged when it was clean. */
    private List<Copy> reporting(Retraction row) {
        if (row.getUnconfirmed()) {
            return List.of(new Copy(
                    PURGED,
                    PENDING,
                    "the topic was purged before every copy had confirmed; purge it on standbys, "
                            + ErasedCopies.WITHOUT_TOPIC + ", and only then dismiss this"));
        } else if (!live.containsKey(row.getTopicId()) && !isDeleted(row)) {
            return List.of();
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
                copies.add(new Copy(
                        copy.getName(),
                        ErasedCopies.settledUntilMs(copy) >= row.getTimeMs() ? DISMISSED : PENDING,
                        reason(row, copy)));
            }
        }
        return copies;
    }

    private String reason(Retraction row, ErasedCopy copy) {
        if (isDeleted(row) && ErasedCopies.isOutside(copy.getName())) {
            return "no copy can confirm for a deleted topic; run 'tidemark topic undelete'";
        } else if (!copy.getReason().isEmpty()) {
            return copy.getReason();
        } else if (copy.getName().startsWith(ErasedCopies.SOURCE)) {
            return "the old source may have the records, and does not mirror this cluster yet; run 'tidemark mirror"
                    + " failback', or dismiss it once you have erased them there, or with --gone";
        } else if (copy.getName().startsWith(ErasedCopies.BACKUP)) {
            return "it needs a backup, and then 'tidemark backup prune --record'";
        }
        return ReservedNames.formerName(row.getTopic()).equals(row.getTopic())
                ? "run 'tidemark mirror describe' and 'tidemark topic erasures' on that cluster"
                : SET_ASIDE;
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
