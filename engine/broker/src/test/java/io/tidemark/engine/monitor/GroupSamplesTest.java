// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import static io.tidemark.engine.monitor.Fixtures.TOPIC;
import static io.tidemark.engine.monitor.Fixtures.broker;
import static io.tidemark.engine.monitor.Fixtures.image;
import static io.tidemark.engine.monitor.Fixtures.inSync;
import static io.tidemark.engine.monitor.Fixtures.series;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.group.ClassicGroup;
import io.tidemark.engine.group.ClassicMember;
import io.tidemark.engine.group.ClassicState;
import io.tidemark.engine.group.CommittedOffset;
import io.tidemark.engine.group.Group;
import io.tidemark.engine.request.WireIds;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.TableChanges;
import io.tidemark.v1.LagReading;
import io.tidemark.v1.ReadLagRequest;
import io.tidemark.v1.ReadLagResponse;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.ShareRange;
import io.tidemark.v1.ShareRecordState;
import io.tidemark.v1.ShareState;
import io.tidemark.wire.ShareStates;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class GroupSamplesTest {
    private int queries;
    private long logStart = 10;
    private long recordsEnd = 100;
    private long countedEnd;

    @Test
    void sumsRetainedRecordsAndTakesTheOldest() throws Exception {
        assertThat(scrape(
                        image(inSync(1), inSync(2), inSync(1)),
                        List.of(group("a\"\\\n", 0, 95, 120), group("done", 100))))
                .contains(
                        "group_lag_records{group=\"a\\\"\\\\\\n\",topic=\"orders\"} 95.0",
                        "group_lag_seconds{group=\"a\\\"\\\\\\n\",topic=\"orders\"} 100.0",
                        "group_lag_seconds{group=\"done\",topic=\"orders\"} 0.0");
    }

    @Test
    void markersAndAbortedRecordsAfterTheLastRecordAreNoLag() throws Exception {
        recordsEnd = 97;

        assertThat(scrape(image(inSync(1), inSync(2)), List.of(group("done", 97, 99), group("half", 97, 96))))
                .contains(
                        "group_lag_records{group=\"done\",topic=\"orders\"} 0.0",
                        "group_lag_records{group=\"half\",topic=\"orders\"} 4.0");
    }

    @Test
    void theLeadersCountReplacesTheOffsetsThatItCovers() throws Exception {
        countedEnd = 80;

        assertThat(scrape(image(inSync(1)), List.of(group("half", 40), group("past", 90))))
                .contains(
                        "group_lag_records{group=\"half\",topic=\"orders\"} 40.0",
                        "group_lag_records{group=\"past\",topic=\"orders\"} 10.0");
    }

    @Test
    void retractedRecordsAreNoLagNorFinishedTwice() throws Exception {
        ClusterImage plain = image(inSync(1));
        Retraction.Builder row = Retraction.newBuilder().setId("a").setTopicId(WireIds.toWire(TOPIC));
        row.addSpansBuilder().setStartOffset(5).setEndOffset(70);
        ClusterImage image = new ClusterImage(
                plain.index(),
                plain.clusterId(),
                plain.brokers(),
                plain.topics(),
                plain.topicIds(),
                plain.clusterConfigs(),
                plain.nextProducerId(),
                plain.featureLevel(),
                plain.tables().apply(TableChanges.NONE.put(Retractions.TABLE, row.build())));
        ShareState.Builder done = ShareState.newBuilder();
        done.addRangesBuilder()
                .setFirstOffset(60)
                .setEndOffset(80)
                .setState(ShareRecordState.SHARE_RECORD_STATE_FINISHED);

        assertThat(scrape(image, List.of(group("plain", 0), group("share", done.build(), 20))))
                .contains(
                        "group_lag_records{group=\"plain\",topic=\"orders\"} 30.0",
                        "group_lag_records{group=\"share\",topic=\"orders\"} 20.0");
    }

    @Test
    void aNegativeOffsetCountsAsNoOffset() throws Exception {
        assertThat(scrape(image(inSync(1), inSync(1)), List.of(group("half", -1, 95), group("reset", -2, -1))))
                .noneMatch(line -> line.contains("reset"))
                .contains(
                        "group_lag_records{group=\"half\",topic=\"orders\"} 5.0",
                        "group_lag_seconds{group=\"half\",topic=\"orders\"} 5.0");
    }

    @Test
    void oneUnknownPartitionMakesTheLagAbsent() throws Exception {
        for (PartitionImage unknown : List.of(inSync(), inSync(3))) {
            assertThat(scrape(image(inSync(1), unknown), List.of(group("both", 50, 50), group("first", 50))))
                    .noneMatch(line -> line.contains("both"))
                    .contains("group_lag_records{group=\"first\",topic=\"orders\"} 50.0");
        }
    }

    @Test
    void seriesAndQueriesAreBoundedWithManyGroupsAndPartitions() throws Exception {
        List<Group> groups = new ArrayList<>();
        IntStream.range(0, 10_000).forEach(number -> groups.add(group("small-" + number, 99)));
        groups.add(group("wide", new long[10_000]));

        assertThat(scrape(image(Collections.nCopies(10_000, inSync(1)).toArray(PartitionImage[]::new)), groups))
                .hasSizeLessThanOrEqualTo(31)
                .contains(
                        "group_lag_records{group=\"wide\",topic=\"orders\"} 900000.0",
                        "scrape_omitted{kind=\"subscriptions\"} 9991.0")
                .noneMatch(line -> line.startsWith("group_lag_seconds{group=\"small"));
        assertThat(queries).isEqualTo(20_000);
    }

    @Test
    void theDeletedJobsOfAShareGroupAreReportedWithoutAFetch() throws Exception {
        ShareState partlyDone = ShareState.newBuilder()
                .addRanges(ShareRange.newBuilder()
                        .setFirstOffset(8)
                        .setEndOffset(12)
                        .setState(ShareRecordState.SHARE_RECORD_STATE_FINISHED))
                .build();
        List<Group> groups = new ArrayList<>(List.of(
                group("idle", partlyDone, 4, 7), group("current", ShareStates.EMPTY, 10), group("consumers", 0)));
        // Their lag leaves no room for that of the idle group.
        IntStream.range(0, 10).forEach(number -> groups.add(group("behind-" + number, 10, 10)));

        assertThat(scrape(image(inSync(1), inSync(2)), groups))
                .filteredOn(line -> line.startsWith("group_lost_jobs"))
                .containsExactly("group_lost_jobs{group=\"idle\",topic=\"orders\"} 5.0");
    }

    @Test
    void assignedPartitionsWithRecordsAndNoCommitAreCountedInBothProtocols() throws Exception {
        // Version 0, the topic "orders", and its partitions 0 and 1.
        ByteString both = ByteString.fromHex("0000" + "00000001" + "00066f7264657273" + "000000020000000000000001");
        ClassicGroup classic = new ClassicGroup(
                new ClassicState(ClassicState.Phase.STABLE, "consumer", "m"),
                TreePMap.singleton("m", new ClassicMember("", "", "", 1, 1, List.of())),
                TreePMap.singleton("m", both));
        List<Group> groups = List.of(
                assigned(group("none")),
                assigned(group("some", 100, -1)),
                assigned(group("all", 100, 100)),
                group("stopped", 100),
                new Group(
                        "classic",
                        null,
                        TreePMap.empty(),
                        TreePMap.empty(),
                        TreePMap.empty(),
                        TreePMap.empty(),
                        classic));

        assertThat(scrape(image(inSync(1), inSync(2)), groups))
                .filteredOn(line -> line.startsWith("group_partitions_without_commit"))
                .containsExactlyInAnyOrder(
                        "group_partitions_without_commit{group=\"none\",topic=\"orders\"} 2.0",
                        "group_partitions_without_commit{group=\"classic\",topic=\"orders\"} 2.0",
                        "group_partitions_without_commit{group=\"some\",topic=\"orders\"} 1.0");

        logStart = 100;
        assertThat(scrape(image(inSync(1), inSync(2)), groups)).noneMatch(line -> line.contains("without_commit"));
    }

    private static Group assigned(Group group) {
        SortedSet<PartitionKey> both = new TreeSet<>(List.of(new PartitionKey(TOPIC, 0), new PartitionKey(TOPIC, 1)));
        return new Group(
                group.groupId(),
                null,
                TreePMap.empty(),
                TreePMap.singleton("m", both),
                TreePMap.empty(),
                group.offsets());
    }

    private List<String> scrape(ClusterImage image, List<Group> groups) throws Exception {
        return series(GroupSamples.of(groups, image, this::respond, 10));
    }

    /** Every log holds offsets 10 to 99, written a second apart. Broker 3 is unreachable. */
    private CompletableFuture<ReadLagResponse> respond(BrokerImage broker, ReadLagRequest request) {
        assertThat(request.getQueriesCount()).isLessThanOrEqualTo(LagReader.QUERIES_MAX);
        queries += request.getQueriesCount();
        ReadLagResponse.Builder response = ReadLagResponse.newBuilder();
        request.getQueriesList()
                .forEach(query -> response.addReadings(LagReading.newBuilder()
                        .setLogStartOffset(logStart)
                        .setHighWatermark(100)
                        .setCountedEndOffset(countedEnd)
                        .setRecords(Math.max(0, countedEnd - query.getCountFromOffset()) / 2)
                        .setAgeMs(query.getOffset() >= recordsEnd ? 0 : 1_000 * (100 - query.getOffset()))));
        return broker.brokerId() == 3
                ? CompletableFuture.failedFuture(new IOException("refused"))
                : CompletableFuture.completedFuture(response.build());
    }

    private static Group group(String id, long... offsets) {
        return group(id, null, offsets);
    }

    private static Group group(String id, @Nullable ShareState state, long... offsets) {
        TreePMap<PartitionKey, CommittedOffset> committed = TreePMap.empty();
        for (int partition = 0; partition < offsets.length; partition++) {
            CommittedOffset offset =
                    new CommittedOffset(offsets[partition], -1, "", 0, CommittedOffset.NO_EXPIRY_TIME, state);
            committed = committed.plus(new PartitionKey(TOPIC, partition), offset);
        }
        return new Group(id, null, TreePMap.empty(), TreePMap.empty(), TreePMap.empty(), committed);
    }
}
