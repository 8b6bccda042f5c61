// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.RetractionChange.RETRACTION_CHANGE_COPY;
import static io.tidemark.v1.RetractionChange.RETRACTION_CHANGE_FORGET;
import static io.tidemark.v1.RetractionChange.RETRACTION_CHANGE_REINSTATE;
import static io.tidemark.v1.RetractionChange.RETRACTION_CHANGE_RETRACT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.command.AlterRetractions;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.AlterConfigs;
import io.tidemark.metadata.command.ClusterCommand.ConfigChange;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.ChangeRetractions;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicState;
import io.tidemark.wire.RetractedSpans;
import io.tidemark.wire.SpanOffsets;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.roaringbitmap.RoaringBitmap;

class RetractionChangesTest {
    private TestCluster cluster = TestCluster.withPartition(1, 1).upgraded();
    private UUID topicId = cluster.image.topics().firstKey();

    @Test
    void aRepeatedRetractionAndReinstatementChangeNothing() {
        Retraction row = row("a", span(0, 5, 9), span(0, 20, 30));
        assertThat(change(RETRACTION_CHANGE_RETRACT, row).isOk()).isTrue();
        Retraction stored = rows().iterator().next();
        assertThat(stored.getAuthor()).isEqualTo("alice");
        assertThat(stored.getSpansList()).isEqualTo(row.getSpansList());

        assertThat(change(RETRACTION_CHANGE_RETRACT, row).isOk()).isTrue();
        assertThat(rows()).containsExactly(stored);

        change(RETRACTION_CHANGE_REINSTATE, row);
        assertThat(change(RETRACTION_CHANGE_REINSTATE, row).isOk()).isTrue();
        assertThat(change(RETRACTION_CHANGE_RETRACT, row).message()).contains("choose a new id");
        assertThat(rows()).singleElement().satisfies(after -> {
            assertThat(after.getVersion()).isEqualTo(2);
            assertThat(after.getReinstated()).isTrue();
            assertThat(after.getSpansList()).containsExactly(span(0, 5, 30));
        });
    }

    @Test
    void aCopyReplacesOnlyAnOlderVersion() {
        Retraction first = row("a", span(0, 5, 9)).toBuilder().setVersion(1).build();
        Retraction second = first.toBuilder().setVersion(2).setReinstated(true).build();

        change(RETRACTION_CHANGE_COPY, first);
        assertThat(rows()).containsExactly(first);
        change(RETRACTION_CHANGE_COPY, second);
        change(RETRACTION_CHANGE_COPY, first);

        assertThat(rows()).containsExactly(second);
    }

    @ParameterizedTest
    @CsvSource({"b, 1, 0, 1", "b, -1, 0, 1", "b, 0, -1, 1", "b, 0, 3, 3", "'', 0, 0, 1", "b/c, 0, 0, 1"})
    void oneInvalidRowRefusesTheWholeChange(String id, int partition, long start, long end) {
        CommandAnswer answer =
                change(RETRACTION_CHANGE_RETRACT, row("a", span(0, 5, 9)), row(id, span(partition, start, end)));

        assertThat(answer.isOk()).isFalse();
        assertThat(rows()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void compactionAndRetractionExcludeEachOtherWhileOlderNodesMayRun(boolean isClusterDefault) {
        atLevel12();
        UUID scope = isClusterDefault ? null : topicId;
        Retraction row = row("a", span(0, 5, 9));
        cluster.ok(policy(scope, "compact,delete"));
        assertThat(change(RETRACTION_CHANGE_RETRACT, row).message()).contains("topic revert");

        cluster.ok(policy(scope, "delete"));
        change(RETRACTION_CHANGE_RETRACT, row);
        assertThat(cluster.submit(policy(scope, "compact")).message())
                .contains("retraction a hides", "features upgrade");

        change(RETRACTION_CHANGE_REINSTATE, row);
        assertThat(cluster.submit(policy(scope, "compact")).isOk()).isTrue();
    }

    @Test
    void aCopyOfATopicRefusesLocalChanges() {
        Retraction row = row("a", span(0, 5, 9));
        change(RETRACTION_CHANGE_RETRACT, row);
        cluster.ok(new TopicStateCommands.Alter(List.of(TopicAlteration.newBuilder()
                .setTopicId(row.getTopicId())
                .setState(TopicState.TOPIC_STATE_READ_ONLY)
                .build())));
        cluster.ok(new TopicStateCommands.Alter(List.of(TopicAlteration.newBuilder()
                .setTopicId(row.getTopicId())
                .setState(TopicState.TOPIC_STATE_MIRROR)
                .setOwner("me")
                .build())));

        assertThat(change(RETRACTION_CHANGE_REINSTATE, row).message()).contains("from its original");
        assertThat(change(RETRACTION_CHANGE_RETRACT, row("b", span(0, 1, 2))).message())
                .contains("from its original");
    }

    @Test
    void onlyALogThatKeepsItsOwnBatchesKeepsTheirLeaderEpoch() {
        RetractedSpan dated = span(0, 5, 9).toBuilder().setLeaderEpoch(3).build();
        change(RETRACTION_CHANGE_RETRACT, row("a", dated));
        change(RETRACTION_CHANGE_COPY, row("b", dated).toBuilder().setVersion(1).build());
        assertThat(rows()).flatExtracting(Retraction::getSpansList).containsExactly(dated, span(0, 5, 9));

        TopicAlteration.Builder topic = TopicAlteration.newBuilder().setTopicId(Uuids.toBytes(topicId));
        cluster.ok(new TopicStateCommands.Alter(
                List.of(topic.setState(TopicState.TOPIC_STATE_READ_ONLY).build())));
        cluster.ok(new TopicStateCommands.Alter(List.of(
                topic.setState(TopicState.TOPIC_STATE_MIRROR).setOwner("me").build())));

        assertThat(rows()).flatExtracting(Retraction::getSpansList).containsOnly(span(0, 5, 9));
    }

    @Test
    void aFullTableTakesMoreOnceARowIsReinstatedOrForgotten() {
        RetractedSpan[] spans = new RetractedSpan[10_000];
        for (int i = 0; i < spans.length; i++) {
            spans[i] = span(0, i, i + 1);
        }
        assertThat(change(RETRACTION_CHANGE_RETRACT, row("a", spans), row("b", spans[0]))
                        .message())
                .contains("at most 10000");
        for (int i = 0; i < 10; i++) {
            assertThat(change(RETRACTION_CHANGE_RETRACT, row("r" + i, spans)).isOk())
                    .isTrue();
        }
        assertThat(change(RETRACTION_CHANGE_RETRACT, row("a", spans[0])).message())
                .contains("--prune");

        assertThat(change(RETRACTION_CHANGE_REINSTATE, row("r0")).isOk()).isTrue();
        assertThat(change(RETRACTION_CHANGE_FORGET, row("r0")).isOk()).isTrue();

        assertThat(change(RETRACTION_CHANGE_RETRACT, row("a", spans)).isOk()).isTrue();
    }

    @Test
    void aCompactedTopicGetsTheFormatThatOlderCopiesAreRefused() {
        cluster.ok(policy(topicId, "compact"));
        change(RETRACTION_CHANGE_RETRACT, row("a", span(0, 5, 9)));
        assertThat(rows()).extracting(Retraction::getFormat).containsExactly(RetractedSpans.FORMAT);
        change(RETRACTION_CHANGE_REINSTATE, row("a"));
        assertThat(rows()).extracting(Retraction::getFormat).containsExactly(0);
    }

    @Test
    void aBitmapNeedsItsFormatAndLevel() {
        ByteString bitmap = SpanOffsets.encode(RoaringBitmap.bitmapOf(5, 7));
        assertThat(retract(0, bitmap).message()).contains("needs format 2");
        assertThat(retract(3, bitmap).message()).contains("has format 3");
        assertThat(retract(2, bitmap).isOk()).isTrue();
        atLevel12();
        assertThat(retract(2, bitmap).message()).contains("features upgrade");
    }

    private CommandAnswer retract(int format, ByteString offsets) {
        RetractedSpan span = span(0, 5, 9).toBuilder().setOffsets(offsets).build();
        return change(
                RETRACTION_CHANGE_RETRACT,
                row("a", span).toBuilder().setFormat(format).build());
    }

    @Test
    void aPruneAndAPurgeRetireRowsOfWhichTheOldestGiveWay() {
        RetractedSpan[] spans =
                IntStream.range(0, 10_000).mapToObj(i -> span(0, i, i + 1)).toArray(RetractedSpan[]::new);
        for (int i = 0; i < 80; i++) {
            change(
                    RETRACTION_CHANGE_COPY,
                    row("r" + i, spans).toBuilder().setVersion(1).setTimeMs(i).build());
            change(RETRACTION_CHANGE_FORGET, row("r" + i));
        }
        change(RETRACTION_CHANGE_RETRACT, row("purged", spans[0]));
        String name =
                Objects.requireNonNull(cluster.image.topics().get(topicId)).name();

        cluster.ok(new ClusterCommand.DeleteTopic(topicId, 0L));

        assertThat(rows()).isEmpty();
        Collection<Retraction> retired = cluster.image.rows(Retractions.RETIRED).values();
        assertThat(retired.stream().map(Retraction::getTopic)).containsOnly(name);
        assertThat(retired.stream().map(Retraction::getId))
                .contains("purged", "r79", "r40")
                .doesNotContain("r0");
    }

    @Test
    void thePendingErasuresOfPurgedTopicsNeverGiveWayAndLimitNewOnes() {
        RetractedSpan[] spans =
                IntStream.range(0, 10_000).mapToObj(i -> span(0, i, i + 1)).toArray(RetractedSpan[]::new);
        CommandAnswer answer;
        int purged = 0;
        do {
            answer = change(
                    RETRACTION_CHANGE_RETRACT,
                    row("e" + purged, spans).toBuilder()
                            .setErased(true)
                            .setFormat(RetractedSpans.FORMAT)
                            .build());
            cluster.ok(new ClusterCommand.DeleteTopic(topicId, 0L));
            topicId = new UUID(9, purged);
            cluster.ok(new ClusterCommand.CreateTopic("orders", topicId, 1, 1, TestCluster.configs(), List.of()));
        } while (answer.isOk() && ++purged < 100);

        assertThat(answer.message()).contains("purged topics", "--dismiss");
        assertThat(cluster.image.rows(Retractions.RETIRED)).hasSize(purged);
    }

    private void atLevel12() {
        cluster = TestCluster.withPartition(1, 1);
        cluster.ok(new ClusterCommand.UpgradeFeatures(FeatureLevel.RETRACTIONS));
        topicId = cluster.image.topics().firstKey();
    }

    private static AlterConfigs policy(@Nullable UUID scope, String value) {
        return new AlterConfigs(List.of(new ConfigChange(scope, "cleanup.policy", value)));
    }

    private Collection<Retraction> rows() {
        return Retractions.of(cluster.image, topicId);
    }

    private CommandAnswer change(RetractionChange kind, Retraction... rows) {
        return cluster.submit(new AlterRetractions(ChangeRetractions.newBuilder()
                .setChange(kind)
                .addAllRetractions(List.of(rows))
                .setUser("alice")
                .build()));
    }

    private Retraction row(String id, RetractedSpan... spans) {
        return Retraction.newBuilder()
                .setId(id)
                .setTopicId(Uuids.toBytes(topicId))
                .addAllSpans(List.of(spans))
                .build();
    }

    private static RetractedSpan span(int partition, long start, long end) {
        return RetractedSpan.newBuilder()
                .setPartition(partition)
                .setStartOffset(start)
                .setEndOffset(end)
                .setArrivedUntilMs(1_000)
                .build();
    }
}
