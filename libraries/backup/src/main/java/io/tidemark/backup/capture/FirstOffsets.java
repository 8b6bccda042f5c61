// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.capture;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.MissedTopic;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.catalog.Window;
import io.tidemark.v1.OffsetGap;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import io.tidemark.warning.WarningCode;
import io.tidemark.wire.OffsetGaps;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Where a partition's log must begin at its first read, unless records were deleted since the previous backup. */
final class FirstOffsets {
    /** Nothing is expected of a partition that is older than the backup, or than its place in the filter. */
    static final long ANY = -1;

    private final Catalog catalog;
    private final Set<UUID> created = new HashSet<>();
    private final List<Window> unrecorded = new ArrayList<>();

    /** {@code found} are the entries that the next commit adds to the catalog. */
    FirstOffsets(Catalog catalog, List<MissedTopic> found) {
        this.catalog = catalog;
        Stream.concat(catalog.missed().stream(), found.stream()).forEach(missed -> {
            if (missed.cause() == MissedTopic.Cause.NEW && missed.id() != null) {
                created.add(missed.id());
            } else if (missed.cause() == MissedTopic.Cause.UNRECORDED) {
                unrecorded.add(missed.times());
            }
        });
    }

    long of(TopicHistory topic, int partition, TopicStatus status) {
        if (partition >= topic.versions().get(0).settings().partitionCount()) {
            return status.getState() == TopicState.TOPIC_STATE_MIRROR ? ANY : 0;
        }
        boolean isNew = created.contains(topic.id())
                || unrecorded.stream().anyMatch(times -> times.contains(topic.notBeforeMs()));
        if (topic.notBeforeMs() == 0 || !isNew) {
            return ANY;
        }
        if (status.getOriginsCount() == 0) {
            return status.getOwner().isEmpty() ? 0 : ANY;
        }
        // A copy can begin anywhere in its origin.
        return catalog.topic(TopicIds.of(status.getOrigins(0).getTopicId())).stream()
                .flatMap(origin -> catalog.timelines(origin).stream())
                .filter(timeline -> timeline.partition() == partition)
                .mapToLong(Timeline::endOffset)
                .max()
                .orElse(ANY);
    }

    /** The finding if a log begins above the expected offset. The offsets of a gap had no records. */
    static Optional<PlanWarning> deletedUnread(
            String name, List<OffsetGap> gaps, int partition, long expected, long logStart) {
        long first = OffsetGaps.after(gaps, partition, expected);
        long end = OffsetGaps.before(gaps, partition, logStart);
        return expected == ANY || end <= first
                ? Optional.empty()
                : Optional.of(
                        WarningCode.RECORDS_DELETED_UNREAD.of(
                                name,
                                "Offsets " + first + " to " + (end - 1) + " of " + name
                                        + " were deleted before the backup read them. Back up more often, or raise the topic's retention."));
    }
}
