// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_OFFSET_OUT_OF_RANGE;
import static io.tidemark.v1.RetractionChange.RETRACTION_CHANGE_RETRACT;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.AlterRetractions;
import io.tidemark.metadata.image.Erasures;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.ChangeRetractions;
import io.tidemark.v1.ErasureSearch;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.SearchedPartition;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** East erases the record at offset 7 of a compacted partition. West mirrors it, and lacks that record. */
class MissedErasuresTest {
    private final MetadataSite east = new MetadataSite("east");
    private final MetadataSite west = new MetadataSite("west");

    MissedErasuresTest() {
        east.create("t", 2, TopicStatus.getDefaultInstance());
        west.linkTo(east, "");
        west.follow(east);
    }

    @ParameterizedTest
    @CsvSource({"0, 3, true", "0, 0, false", "3, 3, false", "8, 9, false"})
    void aCopyHasMissedAnErasedRecordOnlyIfItHasOlderOnes(long startOffset, long endOffset, boolean isMissed) {
        erase(first("a", "", 8).addSpans(span(1)));

        merge(startOffset, endOffset);

        assertThat(lacking()).isEqualTo(isMissed ? List.of(1) : List.of());
    }

    @Test
    void aMissCountsIfALaterRowHasTheRecordAndOutlastsARepeatedSearch() {
        erase(first("a", "", 8).addSpans(span(0)));
        erase(row("a-1", "a").addSpans(span(1)));
        merge(0, 3);
        assertThat(lacking()).containsExactly(1);

        erase(first("b", "a", 0));
        merge(0, 3);
        assertThat(lacking()).containsExactly(1);
    }

    private static RetractedSpan.Builder span(int partition) {
        return RetractedSpan.newBuilder()
                .setPartition(partition)
                .setStartOffset(7)
                .setEndOffset(8);
    }

    private static Retraction.Builder row(String id, String partOf) {
        return Retraction.newBuilder()
                .setId(id)
                .setPartOf(partOf)
                .setErased(true)
                .setWholeKeys(true);
    }

    /** Of a search that has selected no committed record in partition 0. */
    private static Retraction.Builder first(String id, String partOf, long selectedEndOffset) {
        SearchedPartition.Builder log =
                SearchedPartition.newBuilder().setCompactedEndOffset(9).setWasCleaned(true);
        return row(id, partOf)
                .setSearch(ErasureSearch.newBuilder()
                        .addPartitions(log)
                        .addPartitions(log.setPartition(1).setSelectedEndOffset(selectedEndOffset)));
    }

    private void erase(Retraction.Builder row) {
        east.apply(new AlterRetractions(ChangeRetractions.newBuilder()
                .setChange(RETRACTION_CHANGE_RETRACT)
                .addRetractions(row.setTopicId(Uuids.toBytes(east.topic("t").topicId())))
                .build()));
    }

    /** Stores the rows one by one, while each of west's logs has these bounds. */
    private void merge(long startOffset, long endOffset) {
        FetchedPartition outOfRange = FetchedPartition.newBuilder()
                .setError(ERROR_CODE_OFFSET_OUT_OF_RANGE)
                .setHighWatermark(-1)
                .setLogStartOffset(startOffset)
                .setLogEndOffset(endOffset)
                .build();
        List<Retraction> theirs = List.copyOf(east.image.rows(Retractions.TABLE).values());
        new RetractionSync(west.image, theirs)
                .changes(List.of(west.topic("t")), (copy, partition) -> endOffset).stream()
                        .flatMap(List::stream)
                        .forEach(row -> west.apply(Links.change(west.link())
                                .addRetractions(
                                        new MissedErasures(west.image, theirs, (copy, partition, offset) -> outOfRange)
                                                .noted(row))));
    }

    /** The row whose search west's replicas obey. */
    private Retraction search() {
        List<Retraction> searches =
                Erasures.searchesAfter(Erasures.of(west.image, west.topic("t").topicId()), -1);
        assertThat(searches).hasSize(1);
        return searches.get(0);
    }

    private List<Integer> lacking() {
        return search().getSearch().getPartitionsList().stream()
                .filter(SearchedPartition::getLacksReplacements)
                .map(SearchedPartition::getPartition)
                .toList();
    }
}
