// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.Batches;
import io.tidemark.record.RecordView;
import io.tidemark.v1.ErasureSearch;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.SearchedPartition;
import io.tidemark.wire.FieldBytes;
import io.tidemark.wire.RetractedSpans;
import io.tidemark.wire.TransferReads;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the partitions of a copy that have older records, but not those of an erasure. A log learns the erased keys from its own erased
 * records, which no transfer returns any more, so such a copy must never confirm the erasure.
 *
 * @param theirs the source's rows, with their spans
 */
public record MissedErasures(ClusterImage image, List<Retraction> theirs, Reader reader) {
    /** Reads a batch of a copy. Throws {@link LinkException} if it cannot, but not for an offset that is out of range. */
    public interface Reader {
        FetchedPartition read(TopicImage copy, int partition, long offset);
    }

    /** The row that the copy must store. A row that continues an erasure gets the search of the first one to note a miss in. */
    public Retraction noted(Retraction row) {
        TopicImage copy = image.topics().get(Uuids.of(row.getTopicId()));
        if (copy == null || !row.getWholeKeys()) {
            return row;
        }
        Retraction own = own(copy, row);
        if (own != null) {
            return own.hasSearch() ? row.toBuilder().setSearch(own.getSearch()).build() : row;
        }
        List<Retraction> erasure = theirs.stream()
                .filter(other -> other.getTopicId().equals(RetractionSync.sourceId(copy))
                        && RetractedSpans.idOf(other).equals(RetractedSpans.idOf(row)))
                .toList();
        Set<Integer> missed = missed(copy, row, erasure);
        if (missed.isEmpty() && !row.hasSearch()) {
            return row;
        }
        // This search replaces the earlier ones, but it has not seen this copy either.
        erasure.stream()
                .filter(earlier -> earlier.getWholeKeys() && earlier.getTimeMs() < row.getTimeMs())
                .forEach(earlier -> missed.addAll(missed(copy, earlier, erasure)));
        ErasureSearch.Builder search = searchOf(row, erasure).toBuilder();
        search.getPartitionsBuilderList().stream()
                .filter(log -> missed.contains(log.getPartition()))
                .forEach(log -> log.setLacksReplacements(true));
        return row.toBuilder().setSearch(search).build();
    }

    /** Without the partitions that the source itself has noted. */
    private Set<Integer> missed(TopicImage copy, Retraction row, List<Retraction> erasure) {
        ErasureSearch search = searchOf(row, erasure);
        Retraction own = own(copy, row);
        if (own != null) {
            Set<Integer> noted = lacking(own.getSearch());
            noted.removeAll(lacking(search));
            return noted;
        }
        Map<Integer, Long> lastOffsets = row.getSpansList().stream()
                .collect(Collectors.toMap(RetractedSpan::getPartition, span -> span.getEndOffset() - 1, Math::max));
        Set<Integer> missed = new TreeSet<>();
        for (SearchedPartition log : search.getPartitionsList()) {
            Long lastOffset = lastOffsets.get(log.getPartition());
            if (log.getCompactedEndOffset() > 0
                    && lastOffset != null
                    && log.getPartition() < copy.partitions().size()
                    && hasMissed(reader.read(copy, log.getPartition(), lastOffset), lastOffset)) {
                missed.add(log.getPartition());
            }
        }
        return missed;
    }

    private static ErasureSearch searchOf(Retraction row, List<Retraction> erasure) {
        String firstId = RetractedSpans.firstIdOf(row);
        return erasure.stream()
                .filter(first -> !row.hasSearch() && first.getId().equals(firstId))
                .findFirst()
                .orElse(row)
                .getSearch();
    }

    private static Set<Integer> lacking(ErasureSearch search) {
        return search.getPartitionsList().stream()
                .filter(SearchedPartition::getLacksReplacements)
                .map(SearchedPartition::getPartition)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static boolean hasMissed(FetchedPartition read, long offset) {
        for (ByteBuffer batch : Batches.split(FieldBytes.inPlace(read.getBatches()))) {
            for (RecordView record : BatchRecords.of(batch)) {
                if (record.offset() == offset) {
                    return false;
                }
            }
        }
        // An unknown end counts as a miss.
        return read.getLogStartOffset() < offset && read.getLogStartOffset() != TransferReads.endOffset(read);
    }

    private @Nullable Retraction own(TopicImage copy, Retraction row) {
        return image.rows(Retractions.TABLE).get(copy.topicId() + "/" + row.getId());
    }
}
