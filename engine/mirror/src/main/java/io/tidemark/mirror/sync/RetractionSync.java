// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorProblemKind;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.ReverseMirrorRequest;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicState;
import io.tidemark.wire.RetractedSpans;
import io.tidemark.wire.TopicStates;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntToLongFunction;
import java.util.function.ToLongBiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares the retractions of a link's topics with those that its source has listed. Rows merge by id and version, and a row that the
 * source lacks stays. A promoted topic takes only what lies below its forks.
 */
public final class RetractionSync {
    /** Half of a metadata entry. A larger row goes alone. */
    private static final int CHANGE_MAX_BYTES = 256 << 10;

    private final ClusterImage image;
    private final Map<ByteString, List<Retraction>> listed;

    /** Only {@link #changes} needs the spans of the listed rows. */
    public RetractionSync(ClusterImage image, List<Retraction> listed) {
        this.image = image;
        this.listed = listed.stream().collect(Collectors.groupingBy(Retraction::getTopicId));
    }

    /** The id of a copy's source topic. */
    public static ByteString sourceId(TopicImage copy) {
        return copy.status().getOrigins(0).getTopicId();
    }

    /** Leaves out the rows that a copy has pruned. It would otherwise take them again for as long as the source lists them. */
    public static List<Retraction> withoutPruned(ClusterImage image, List<TopicImage> copies, List<Retraction> listed) {
        Map<ByteString, TopicImage> bySource = new HashMap<>();
        copies.forEach(copy -> bySource.put(sourceId(copy), copy));
        return listed.stream()
                .filter(row -> {
                    TopicImage copy = bySource.get(row.getTopicId());
                    return copy != null
                            && !image.rows(Retractions.RETIRED).containsKey(copy.topicId() + "/" + row.getId());
                })
                .toList();
    }

    /** Whether the source has a row that this cluster can store, and needs. */
    public boolean isBehind(TopicImage copy) {
        return theirs(copy).stream().anyMatch(row -> supersedes(row, own(copy, row)));
    }

    /** A cut also raises a row's version, so a reinstatement wins against any version. It is final for its id. */
    private static boolean supersedes(Retraction theirs, @Nullable Retraction own) {
        return own == null
                || theirs.getVersion() > own.getVersion()
                || (theirs.getReinstated() && !own.getReinstated());
    }

    /**
     * The rows to store, in chunks that each fit one command. Reinstatements come first, because they make room.
     *
     * @param endOffsets the log end of a copy's partition; -1 if it has no leader
     */
    public List<List<Retraction>> changes(List<TopicImage> copies, ToLongBiFunction<TopicImage, Integer> endOffsets) {
        List<Retraction> rows = new ArrayList<>();
        for (TopicImage copy : copies) {
            Map<Integer, Long> ends = new HashMap<>();
            IntToLongFunction endOffset =
                    partition -> ends.computeIfAbsent(partition, number -> endOffsets.applyAsLong(copy, number));
            CopiedEpochs epochs = new CopiedEpochs(image, copy, endOffset);
            theirs(copy).stream()
                    .filter(row -> supersedes(row, own(copy, row)))
                    .map(row -> epochs.narrow(adopted(copy, row)))
                    .filter(row -> !epochs.isUndecided(row))
                    .forEach(rows::add);
        }
        rows.sort(Comparator.comparing(row -> !row.getReinstated()));
        List<List<Retraction>> chunks = new ArrayList<>();
        int roomBytes = 0;
        int roomSpans = 0;
        for (Retraction row : rows) {
            if (row.getSerializedSize() > roomBytes || row.getSpansCount() > roomSpans) {
                chunks.add(new ArrayList<>());
                roomBytes = CHANGE_MAX_BYTES;
                roomSpans = RetractedSpans.SPANS_MAX;
            }
            chunks.get(chunks.size() - 1).add(row);
            roomBytes -= row.getSerializedSize();
            roomSpans -= row.getSpansCount();
        }
        return chunks;
    }

    private Retraction adopted(TopicImage copy, Retraction theirs) {
        Retraction own = own(copy, theirs);
        Retraction row = theirs.toBuilder()
                .clearTopic()
                .setTopicId(Uuids.toBytes(copy.topicId()))
                .setVersion(Math.max(theirs.getVersion(), own == null ? 0 : own.getVersion() + 1))
                .build();
        return TopicStates.isCopy(copy.state()) ? row : Retractions.below(image, row, copy::forkOffset);
    }

    /**
     * How a copy that is not behind still differs from its source.
     *
     * @param startOffsets the log starts of the copy's partitions; asked only about rows that the source lacks
     */
    public Optional<MirrorProblem> difference(TopicImage copy, IntToLongFunction startOffsets) {
        Map<String, Retraction> theirs = new HashMap<>();
        theirs(copy).forEach(row -> theirs.put(row.getId(), row));
        for (Retraction own : Retractions.of(image, copy.topicId())) {
            Retraction other = theirs.get(own.getId());
            if (other != null && own.getReinstated() && !other.getReinstated()) {
                return Optional.of(problem(
                        copy,
                        "retraction " + own.getId() + " is reinstated here, but not on the source, which may have lost"
                                + " metadata; reinstate it there, or resync the topic to hide its records again"));
            } else if (other == null && hidesRecords(copy, own, startOffsets)) {
                return Optional.of(problem(
                        copy,
                        "retraction " + own.getId() + " hides records here, but the source lacks it and may have lost"
                                + " metadata; retract them there again, or resync the topic to show them"));
            }
        }
        return Optional.empty();
    }

    private static boolean hidesRecords(TopicImage copy, Retraction row, IntToLongFunction startOffsets) {
        return !row.getReinstated()
                && RetractedSpans.enclosing(row.getSpansList()).stream()
                        .anyMatch(
                                span -> span.getPartition() < copy.partitions().size()
                                        && span.getEndOffset() > startOffsets.applyAsLong(span.getPartition()));
    }

    /** The problem of a copy that lacks rows. A switchover would reveal their records. */
    public static MirrorProblem obstacle(TopicImage copy, String cause) {
        return problem(copy, "this copy does not follow the source's retractions, and can show their records: " + cause)
                .toBuilder()
                .setBlocksSwitchover(true)
                .build();
    }

    private static MirrorProblem problem(TopicImage copy, String message) {
        return Links.problem(MirrorProblemKind.MIRROR_PROBLEM_KIND_RETRACTIONS, copy.name(), message);
    }

    /**
     * Completes a reversal, once the promoted topics have the listed rows. The old source refuses it if it has others by then, and
     * copies no record before it has this cluster's.
     */
    public ReverseMirrorRequest completed(ReverseMirrorRequest reversal) {
        ReverseMirrorRequest.Builder request = reversal.toBuilder();
        for (TopicAlteration.Builder topic : request.getTopicsBuilderList()) {
            TopicImage promoted = topic.getState() == TopicState.TOPIC_STATE_MIRROR
                    ? image.topics().get(Uuids.of(topic.getOrigins(0).getTopicId()))
                    : null;
            if (promoted != null && !Retractions.of(image, promoted.topicId()).isEmpty()) {
                topic.setAwaitsRetractions(true);
                List<Long> forks = promoted.status().getForkOffsetsList();
                topic.addAllRetractionEnds(forks.equals(topic.getForkOffsetsList()) ? List.of() : forks);
            }
        }
        List<Retraction> all = listed.values().stream().flatMap(List::stream).toList();
        return request.setRetractionsDigest(Retractions.digest(all, reversal.getTopicsList()))
                .build();
    }

    private List<Retraction> theirs(TopicImage copy) {
        return listed.getOrDefault(sourceId(copy), List.of());
    }

    private @Nullable Retraction own(TopicImage copy, Retraction theirs) {
        return image.rows(Retractions.TABLE).get(copy.topicId() + "/" + theirs.getId());
    }
}
