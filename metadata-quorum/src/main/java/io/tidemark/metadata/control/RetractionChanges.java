// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.RetractionChange.RETRACTION_CHANGE_COPY;
import static io.tidemark.v1.RetractionChange.RETRACTION_CHANGE_COPY_PARTS;
import static io.tidemark.v1.RetractionChange.RETRACTION_CHANGE_FORGET;

import io.tidemark.metadata.command.AlterRetractions;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ClusterImages;
import io.tidemark.metadata.image.Erasures;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.ChangeRetractions;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.SearchedPartition;
import io.tidemark.wire.ErasedCopies;
import io.tidemark.wire.RetractedSpans;
import io.tidemark.wire.RetractionParts;
import io.tidemark.wire.TopicStates;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Changes retractions, all of a command or none. Repeating a command changes nothing. */
final class RetractionChanges {
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9-]{1,64}");
    private static final String RESTORE_OWNER = "restore:";
    private static final int USER_MAX_CHARS = 300;

    private final ClusterDraft cluster;
    private final ChangeRetractions change;
    private final List<Retraction> forgotten = new ArrayList<>();
    private final List<Retraction> newErasures = new ArrayList<>();

    private RetractionChanges(ClusterDraft cluster, ChangeRetractions change) {
        this.cluster = cluster;
        this.change = change;
    }

    static Decision decide(ClusterDraft cluster, AlterRetractions command) {
        return new RetractionChanges(cluster, command.change()).decide();
    }

    /** Refuses to compact a topic with hidden records while a node of level 12 could let them replace the values of their keys. */
    static Decision enforce(ClusterDraft cluster, Decision decision) {
        ClusterImage before = cluster.before();
        ClusterDelta delta = decision.delta();
        if (delta == null
                || Retractions.format(before) != 0
                || before.rows(Retractions.TABLE).isEmpty()
                || (delta.topicConfigs().isEmpty() && delta.clusterConfigs().isEmpty())) {
            return decision;
        }
        ClusterImage after = ClusterImages.apply(before, delta);
        for (Retraction row : after.rows(Retractions.TABLE).values()) {
            UUID topicId = Uuids.of(row.getTopicId());
            TopicImage topic = after.topics().get(topicId);
            if (topic != null
                    && !row.getReinstated()
                    && TopicConfigs.isCompacted(after, topicId)
                    && !TopicConfigs.isCompacted(before, topicId)) {
                return cluster.refused(
                        ErrorCode.ERROR_CODE_INVALID_CONFIG,
                        "topic " + topic.name() + " cannot be compacted while retraction " + row.getId()
                                + " hides some of its records; run `tidemark features upgrade` first");
            }
        }
        return decision;
    }

    private Decision decide() {
        if (change.getRetractionsCount() == 0 || spans(change.getRetractionsList()) > RetractedSpans.SPANS_MAX) {
            return refuse("a change needs a retraction, and has at most " + RetractedSpans.SPANS_MAX
                    + " spans; select fewer partitions or producers at a time");
        }
        for (Retraction given : change.getRetractionsList()) {
            UUID topicId = Uuids.of(given.getTopicId());
            TopicImage topic = cluster.liveTopic(topicId);
            if (topic == null) {
                return cluster.noSuchTopic(topicId);
            }
            String problem = ID.matcher(given.getId()).matches()
                    ? apply(topic, given, cluster.rows(Retractions.TABLE).get(Retractions.key(given)))
                    : "a retraction's id has 1 to 64 letters, digits or dashes";
            if (problem != null) {
                return refuse("topic " + topic.name() + ": " + problem);
            }
        }
        if (!newErasures.isEmpty() && RetiredRetractions.isFull(cluster.before())) {
            return refuse("too many erasures of purged topics are pending; check the copies that 'tidemark topic"
                    + " erasures' lists for them, and vouch for those with --dismiss");
        }
        RetiredRetractions.retire(cluster, forgotten);
        PurgedCopies.onErasures(cluster, newErasures);
        return exceedsLimits() ? refuse(RetractedSpans.NO_ROOM) : cluster.done();
    }

    private @Nullable String apply(TopicImage topic, Retraction given, @Nullable Retraction stored) {
        boolean isLocal = change.getChange() != RETRACTION_CHANGE_COPY_PARTS
                && change.getChange() != RETRACTION_CHANGE_COPY
                && change.getChange() != RETRACTION_CHANGE_FORGET;
        if (isLocal && TopicStates.isCopy(topic.state())) {
            return "its state is " + TopicStates.label(topic.state())
                    + ", so it takes its retractions from its original; change them there, or once it is writable";
        }
        return switch (change.getChange()) {
            case RETRACTION_CHANGE_RETRACT -> retract(topic, withOwnEpochs(topic, given), stored);
            case RETRACTION_CHANGE_REINSTATE -> reinstate(given, stored);
            case RETRACTION_CHANGE_COPY ->
                stored != null && stored.getVersion() >= given.getVersion()
                        ? null
                        : put(ErasureElections.copied(RetractedSpans.withoutEpochs(given)));
            case RETRACTION_CHANGE_COPY_PARTS -> put(RetractionParts.apply(stored, given));
            case RETRACTION_CHANGE_FORGET -> forget(stored);
            default -> "the kind of change is missing or unknown";
        };
    }

    /** An epoch does not identify a mirrored record: after an unclean election, the mirror may have imported it again in another one. */
    private static Retraction withOwnEpochs(TopicImage topic, Retraction given) {
        Retraction.Builder row = given.toBuilder();
        if (topic.status().getOriginsCount() > 0 && !topic.status().getOwner().startsWith(RESTORE_OWNER)) {
            for (RetractedSpan.Builder span : row.getSpansBuilderList()) {
                long forkOffset = span.getPartition() < 0 ? -1 : topic.forkOffset(span.getPartition());
                if (forkOffset < 0 || span.getStartOffset() < forkOffset) {
                    span.clearLeaderEpoch();
                }
            }
        }
        return row.build();
    }

    private @Nullable String retract(TopicImage topic, Retraction given, @Nullable Retraction stored) {
        boolean isCompacted = TopicConfigs.isCompacted(cluster.before(), topic.topicId());
        if (stored != null) {
            boolean isRepeated =
                    !stored.getReinstated() && stored.getSpansList().equals(given.getSpansList());
            return isRepeated ? null : "it has another retraction with the id " + given.getId() + "; choose a new id";
        } else if (isCompacted && Retractions.format(cluster.before()) == 0) {
            return "it is compacted, so its retractions need feature level 13; run `tidemark features upgrade`, or use"
                    + " `tidemark topic revert`";
        } else if (given.getSpansList().stream()
                .anyMatch(span -> span.getPartition() >= topic.partitions().size())) {
            return "it has only " + topic.partitions().size() + " partitions";
        }
        // Copies confirm erasures by their time.
        long earliestMs = given.getErased() ? Erasures.lastMs(Erasures.of(cluster.before(), topic.topicId())) + 1 : 0;
        Retraction.Builder row = Retraction.newBuilder();
        if (given.getErased() && given.hasSearch()) {
            row.setSearch(ErasureElections.withLaterElections(topic, given.getSearch()));
        }
        return put(row.setErased(given.getErased())
                .setWholeKeys(given.getErased() && given.getWholeKeys() && (isCompacted || wasCompacted(topic, given)))
                .setId(given.getId())
                .setTopicId(given.getTopicId())
                .setVersion(1)
                .setFormat(isCompacted || given.getErased() ? RetractedSpans.FORMAT : given.getFormat())
                .setPartOf(given.getPartOf())
                .addAllSpans(given.getSpansList())
                .setAuthor(change.getUser())
                .setReason(given.getReason())
                .setTimeMs(Math.max(cluster.timeMs(), earliestMs))
                .setRecordCount(given.getRecordCount())
                .build());
    }

    /** Only an erasure's first row has its search. */
    private boolean wasCompacted(TopicImage topic, Retraction given) {
        Retraction first = given.hasSearch()
                ? given
                : cluster.rows(Retractions.TABLE)
                        .getOrDefault(topic.topicId() + "/" + given.getId().replaceFirst("-\\d+$", ""), given);
        return first.getSearch().getPartitionsList().stream().anyMatch(SearchedPartition::getWasCleaned);
    }

    private @Nullable String reinstate(Retraction given, @Nullable Retraction stored) {
        if (stored == null) {
            return "it has no retraction " + given.getId() + "; `tidemark topic retractions` lists them";
        } else if (stored.getErased()) {
            return given.getId() + " is an erasure, which cannot be undone";
        }
        return stored.getReinstated()
                ? null
                : put(stored.toBuilder()
                        .setVersion(stored.getVersion() + 1)
                        .setReinstated(true)
                        .clearFormat()
                        .setReinstatedBy(change.getUser())
                        .setReinstatedMs(cluster.timeMs())
                        .clearSpans()
                        .addAllSpans(RetractedSpans.enclosing(stored.getSpansList()))
                        .build());
    }

    private @Nullable String forget(@Nullable Retraction stored) {
        if (stored != null && stored.getErased() && !isOffAllDisks(stored)) {
            return "its replicas have not carried out erasure " + stored.getId() + " yet";
        } else if (stored != null) {
            cluster.remove(Retractions.TABLE, Retractions.key(stored));
            forgotten.add(stored);
        }
        return null;
    }

    private boolean isOffAllDisks(Retraction erasure) {
        BackupStatus status = ErasureRecording.statusOf(cluster, Uuids.of(erasure.getTopicId()));
        return ErasedCopies.named(status, ErasedCopies.REPLICAS).getErasedUntilMs() >= erasure.getTimeMs();
    }

    /** A copy may have spans of partitions that it has yet to add. */
    private @Nullable String put(Retraction row) {
        if ((row.getSpansCount() == 0 && row.getVersion() == 1 && !row.getErased())
                || !row.getSpansList().stream().allMatch(RetractionChanges::isValid)) {
            return "a retraction needs spans, each with a partition, a range of offsets and an arrival time";
        } else if (row.getFormat() != 0 && row.getFormat() != Retractions.format(cluster.before())) {
            return "retraction " + row.getId() + " has format " + row.getFormat()
                    + ", which this cluster's feature level"
                    + " lacks; upgrade every node, and run `tidemark features upgrade`";
        } else if (!row.getSpansList().stream().allMatch(span -> hasValidOffsets(row, span))
                || !ID.matcher(RetractedSpans.idOf(row)).matches()) {
            return "retraction " + row.getId() + " has a malformed part_of, or needs format " + RetractedSpans.FORMAT
                    + " for its bitmaps";
        } else if (row.getReason().length() > RetractedSpans.REASON_MAX_CHARS) {
            return "the reason has more than " + RetractedSpans.REASON_MAX_CHARS + " characters; shorten it";
        } else if (row.getVersion() < 1
                || row.getVersion() > Integer.MAX_VALUE + (row.getReinstated() ? 1L : 0)
                || Math.max(row.getAuthor().length(), row.getReinstatedBy().length()) > USER_MAX_CHARS) {
            return "retraction " + row.getId() + " has an invalid version or user";
        }
        Retraction stored = cluster.rows(Retractions.TABLE).get(Retractions.key(row));
        boolean wasErased = stored != null && stored.getErased();
        if ((wasErased && !row.getErased()) || (row.getErased() && (row.getReinstated() || row.getFormat() == 0))) {
            return row.getId() + " is an erasure, which needs format " + RetractedSpans.FORMAT
                    + " and cannot be undone";
        } else if (row.getErased() && !wasErased) {
            ErasureRecording.onNewErasure(cluster, Uuids.of(row.getTopicId()), row.getTimeMs());
            newErasures.add(row);
        }
        cluster.put(
                Retractions.TABLE,
                row.toBuilder().clearTopic().clearUnconfirmed().build());
        return null;
    }

    /** A copy that ignores the bitmaps of format 0 must hide the same records. */
    private static boolean hasValidOffsets(Retraction row, RetractedSpan span) {
        return span.getOffsets().isEmpty() || row.getFormat() != 0 || span.hasProducerId();
    }

    private static boolean isValid(RetractedSpan span) {
        return span.getPartition() >= 0
                && span.getStartOffset() >= 0
                && span.getStartOffset() < span.getEndOffset()
                && span.getProducerId() >= -1
                && span.getLeaderEpoch() >= 0
                && span.getArrivedFromMs() >= 0
                && span.getArrivedFromMs() <= span.getArrivedUntilMs();
    }

    /** A change that adds no span or row always passes, so that a full table can be emptied. */
    private boolean exceedsLimits() {
        Iterable<Retraction> rows = cluster.rows(Retractions.TABLE).values();
        long spans = spans(rows);
        long bytes = 0;
        for (Retraction row : rows) {
            bytes += row.getSerializedSize();
        }
        return (spans > spans(cluster.before().rows(Retractions.TABLE).values())
                        || cluster.rows(Retractions.TABLE).size()
                                > cluster.before().rows(Retractions.TABLE).size())
                && (spans > RetractedSpans.CLUSTER_SPANS_MAX || bytes > RetractedSpans.CLUSTER_MAX_BYTES);
    }

    private static long spans(Iterable<Retraction> rows) {
        long count = 0;
        for (Retraction row : rows) {
            count += row.getSpansCount();
        }
        return count;
    }

    private Decision refuse(String problem) {
        return cluster.refused(ErrorCode.ERROR_CODE_INVALID_REQUEST, problem);
    }
}
