// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Gap;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.repository.Repository;
import io.tidemark.client.transfer.TransferPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A partition's copy in a backup repository, as it stood before the bad writes. */
final class BackedUpLog {
    private final Source source;
    private final Timeline timeline;
    private final long timeMs;

    /** The copies of some topics. They share one pass over the repository's indexes. */
    static final class Source implements AutoCloseable {
        private final Repository repository;
        private final Set<UUID> topicIds;
        private Map<List<Object>, List<Timeline>> byPartition = Map.of();
        private @Nullable Catalog catalog;
        private long catalogMs;
        private @Nullable SortedChunks chunks;

        Source(Repository repository, Set<ByteString> topicIds) {
            this.repository = repository;
            this.topicIds = topicIds.stream().map(TopicIds::of).collect(Collectors.toSet());
        }

        /** Empty unless a copy had begun by that time. */
        Optional<BackedUpLog> at(TransferPartition partition, long timeMs) {
            return catalogAround(timeMs)
                    .topic(TopicIds.of(partition.topicId()))
                    .filter(topic -> topic.prunedBeforeMs() <= timeMs)
                    .flatMap(topic -> best(
                            byPartition.getOrDefault(List.of(topic.id(), partition.partition()), List.of()), timeMs))
                    .map(timeline -> new BackedUpLog(this, timeline, timeMs));
        }

        /** The time of the last commit. */
        long listedMs() {
            return repository.state().listedMs();
        }

        private Catalog catalogAround(long timeMs) {
            Catalog around = catalog != null && timeMs == catalogMs ? catalog : repository.catalogAround(timeMs);
            if (!around.equals(catalog)) {
                byPartition = topicIds.stream()
                        .flatMap(id -> around.topic(id).stream())
                        .flatMap(topic -> around.timelines(topic).stream())
                        .collect(Collectors.groupingBy(each -> List.<Object>of(each.topicId(), each.partition())));
            }
            catalog = around;
            catalogMs = timeMs;
            return around;
        }

        /** Every catalog has the same timelines. */
        private SortedChunks chunks() {
            if (chunks == null) {
                chunks = new SortedChunks(
                        repository.packs(),
                        byPartition.values().stream()
                                .flatMap(List::stream)
                                .map(Timeline::id)
                                .collect(Collectors.toSet()));
            }
            return chunks;
        }

        @Override
        public void close() {
            if (chunks != null) {
                chunks.close();
            }
        }
    }

    private BackedUpLog(Source source, Timeline timeline, long timeMs) {
        this.source = source;
        this.timeline = timeline;
        this.timeMs = timeMs;
    }

    /**
     * Takes a partition's timelines by age. A backup begins again when compaction has overtaken it, and the new copy then lacks values
     * that its predecessor has. A copy from before a loss of records is of another history.
     */
    static Optional<Timeline> best(List<Timeline> timelines, long timeMs) {
        List<Timeline> begun =
                timelines.stream().filter(each -> each.fromMs() <= timeMs).toList();
        Timeline best = null;
        boolean isSameHistory = false;
        for (int i = 0; i < begun.size(); i++) {
            Timeline next = begun.get(i);
            long startOffset = next.resume().logStartOffset();
            isSameHistory = isSameHistory && continues(begun.get(i - 1), next);
            if (best == null
                    || (next.completeUntilMs() >= best.completeUntilMs()
                            && (!isSameHistory
                                    || trustedEndOffset(next, timeMs, startOffset)
                                            >= trustedEndOffset(best, timeMs, startOffset)))) {
                best = next;
                isSameHistory = true;
            }
        }
        return Optional.ofNullable(best);
    }

    private static boolean continues(Timeline older, Timeline newer) {
        return newer.fromMs() == Math.max(older.fromMs(), older.completeUntilMs() + 1)
                && Stream.of(older, newer)
                        .flatMap(timeline -> Stream.ofNullable(timeline.resume().unread()))
                        .flatMap(unread -> Stream.concat(unread.elected().stream(), unread.rolledBack().stream()))
                        .noneMatch(times -> times.lastMs() >= older.completeUntilMs());
    }

    boolean isSameCopy(BackedUpLog other) {
        return timeline.id() == other.timeline.id();
    }

    long trustedEndOffset(long logStartOffset) {
        return trustedEndOffset(timeline, timeMs, logStartOffset);
    }

    /** Below this offset, the copy has every record of the log that was not replaced by that time. */
    static long trustedEndOffset(Timeline timeline, long timeMs, long logStartOffset) {
        return timeline.startOffset() > logStartOffset
                ? 0
                : timeline.gaps().stream()
                        .filter(gap -> gap.endOffset() > logStartOffset
                                && (gap.lost() != null || gap.affected().lastMs() >= timeMs))
                        .mapToLong(Gap::startOffset)
                        .reduce(timeline.endOffset(), Math::min);
    }

    /** Visits the chunks that reach into a range's offsets, one in memory at a time, while the visitor returns true. */
    void read(LogWalk.Range range, Predicate<LogBatch> visitor) {
        source.chunks()
                .forEach(
                        timeline.id(),
                        (pack, chunk) -> chunk.endOffset() <= Math.max(range.startOffset(), timeline.startOffset())
                                || chunk.startOffset() >= range.endOffset()
                                || source.repository.read(pack, chunk).stream()
                                        .allMatch(stored -> visitor.test(
                                                new LogBatch(stored.batch(), stored.arrivalMs(), true, -1, false))));
    }
}
