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
import io.tidemark.v1.Retraction;
import io.tidemark.v1.SearchedPartition;
import io.tidemark.wire.FieldBytes;
import io.tidemark.wire.RetractedSpans;
import io.tidemark.wire.TransferReads;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the partitions of a copy that have older records, but not those of an erasure. A log learns the erased keys from its own erased
 * records, which no transfer returns any more, so such a copy must never confirm the erasure.
 *
 * @param theirs the source's rows, with their searches
 */
public record MissedErasures(ClusterImage image, List<Retraction> theirs, Reader reader) {
    /** Reads a batch of a copy. Throws {@link LinkException} if it cannot, but not for an offset that is out of range. */
    public interface Reader {
        FetchedPartition read(TopicImage copy, int partition, long offset);
    }

    /** The row that the copy must store. */
    public Retraction noted(Retraction row) {
        TopicImage copy = image.topics().get(Uuids.of(row.getTopicId()));
        if (copy == null || !row.hasSearch() || !row.getWholeKeys()) {
            return row;
        }
        Retraction own = own(copy, row);
        if (own != null) {
            return row.toBuilder().setSearch(own.getSearch()).build();
        }
        Set<Integer> missed = missed(copy, row);
        // This search replaces those that it repeats, but it has not seen this copy either.
        theirs.stream()
                .filter(earlier -> earlier.getWholeKeys()
                        && earlier.getTopicId().equals(RetractionSync.sourceId(copy))
                        && earlier.getTimeMs() < row.getTimeMs()
                        && RetractedSpans.idOf(earlier).equals(RetractedSpans.idOf(row)))
                .forEach(earlier -> missed.addAll(missed(copy, earlier)));
        Retraction.Builder noted = row.toBuilder();
        noted.getSearchBuilder().getPartitionsBuilderList().stream()
                .filter(log -> missed.contains(log.getPartition()))
                .forEach(log -> log.setLacksReplacements(true));
        return noted.build();
    }

    /** Without the partitions that the source itself has noted. */
    private Set<Integer> missed(TopicImage copy, Retraction row) {
        Retraction own = own(copy, row);
        if (own != null) {
            Set<Integer> noted = lacking(own.getSearch());
            noted.removeAll(lacking(row.getSearch()));
            return noted;
        }
        Set<Integer> missed = new TreeSet<>();
        for (SearchedPartition log : row.getSearch().getPartitionsList()) {
            long lastOffset = log.getSelectedEndOffset() - 1;
            if (log.getCompactedEndOffset() > 0
                    && lastOffset >= 0
                    && log.getPartition() < copy.partitions().size()
                    && hasMissed(reader.read(copy, log.getPartition(), lastOffset), lastOffset)) {
                missed.add(log.getPartition());
            }
        }
        return missed;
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
