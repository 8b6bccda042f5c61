// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import com.google.protobuf.ByteString;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.wire.OffsetGaps;
import io.tidemark.wire.RetractedSpans;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntToLongFunction;
import java.util.stream.Collectors;

/** The table of retractions, with one row for each retraction and topic. Only an operator or its topic's purge removes a row. */
public final class Retractions {
    public static final Table<String, Retraction> TABLE = Table.of("retractions", Retraction.parser(), Retractions::key)
            .ownedByTopic(row -> Uuids.of(row.getTopicId()));

    /**
     * The latest rows that a prune or a purge has removed, with their topic's name. They hide nothing in this cluster, but a backup that
     * has their records may not have run since they were made.
     */
    public static final Table<String, Retraction> RETIRED =
            Table.of("retired-retractions", Retraction.parser(), Retractions::key);

    private Retractions() {}

    /** The highest format of a row that the cluster stores. */
    public static int format(ClusterImage image) {
        return image.featureLevel() >= FeatureLevel.SCATTERED_RETRACTIONS ? RetractedSpans.FORMAT : 0;
    }

    public static String key(Retraction row) {
        return Uuids.of(row.getTopicId()) + "/" + row.getId();
    }

    /** A topic's rows in order of id, with the reinstated ones. */
    public static Collection<Retraction> of(ClusterImage image, UUID topicId) {
        return image.rows(TABLE).isEmpty()
                ? List.of()
                : image.rows(TABLE).subMap(topicId + "/", topicId + "0").values();
    }

    /**
     * The lowest offset that a new record may get. After an unclean election, the log can end before a span does. A copy cannot tell
     * records apart by their leader epoch, so the span's offsets are never assigned again.
     */
    public static long resumeOffset(ClusterImage image, TopicImage topic, int partition) {
        if (topic.partitions().get(partition).lastUncleanLeaderEpoch() < 0) {
            return 0;
        }
        return of(image, topic.topicId()).stream()
                .filter(row -> !row.getReinstated())
                .flatMap(row -> row.getSpansList().stream())
                .filter(span -> span.getPartition() == partition && span.getEndOffset() <= OffsetGaps.RESUME_MAX)
                .mapToLong(RetractedSpan::getEndOffset)
                .max()
                .orElse(0);
    }

    /** Identifies the versions of the rows that belong to these topics, in any order. */
    public static long digest(Collection<Retraction> rows, List<TopicAlteration> topics) {
        Set<ByteString> ids = topics.stream().map(TopicAlteration::getTopicId).collect(Collectors.toSet());
        return rows.stream()
                .filter(row -> ids.contains(row.getTopicId()))
                .map(row -> (key(row) + "/" + row.getVersion()).getBytes(StandardCharsets.UTF_8))
                .mapToLong(name -> UUID.nameUUIDFromBytes(name).getMostSignificantBits())
                .sum();
    }

    /** The row for a topic whose copied records end at these offsets. */
    public static Retraction below(ClusterImage image, Retraction row, IntToLongFunction endOffsets) {
        UUID topicId = Uuids.of(row.getTopicId());
        return RetractedSpans.below(
                row,
                endOffsets,
                partition -> MirrorLinks.replacementsEndOffset(image, new PartitionKey(topicId, partition)));
    }
}
