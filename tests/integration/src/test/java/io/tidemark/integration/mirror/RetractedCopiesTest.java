// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.integration.mirror.LinkSite.eventually;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_CONFIG;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_RETRACTIONS;
import static io.tidemark.v1.RetractionChange.RETRACTION_CHANGE_FORGET;
import static io.tidemark.v1.RetractionChange.RETRACTION_CHANGE_REINSTATE;
import static io.tidemark.v1.RetractionChange.RETRACTION_CHANGE_RETRACT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.RetractionClient;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("ci")
class RetractedCopiesTest {
    private static final String NAME = "orders";

    @Test
    void aStandbyHidesWhatItsSourceHidesThroughAFailoverAndAFailback() {
        try (LinkSite east = new LinkSite(1);
                LinkSite west = new LinkSite(1)) {
            east.admin.createTopic(NAME, 1, 0, Map.of("fork.offset.gap", "0"));
            east.write(NAME, "a", "early", "undone", "b", "copied");
            retract(east, "early", 1, 2);
            retract(east, "undone", 2, 3);
            west.mirrors.create(east.spec(NAME).build());
            assertThat(read(west, NAME, 5)).containsExactly("a", "b", "copied");

            change(east, RETRACTION_CHANGE_REINSTATE, Retraction.newBuilder().setId("undone"));
            eventually(() -> assertThat(read(west, NAME, 5)).containsExactly("a", "undone", "b", "copied"));
            assertThat(east.admin.describeBackups().getStatusesList())
                    .allMatch(status -> status.getMirror().getHidesRetractions());

            west.pause(NAME);
            east.write(NAME, "uncopied", "tail");
            retract(east, "late", 4, 6);
            west.mirrors.failover(NAME);
            west.write(NAME, "new", "wrong");
            retract(west, "wrong", 6, 7);
            eventually(() -> assertThat(read(west, NAME, 7)).containsExactly("a", "undone", "b", "new"));

            assertThat(west.failBackIncrementally(NAME).getFullCopiesList()).isEmpty();
            assertThat(read(east, NAME, 7)).containsExactly("a", "undone", "b", "new");
            assertThat(read(east, NAME + ".diverged.1", 7)).containsExactly("tail");

            change(west, RETRACTION_CHANGE_FORGET, Retraction.newBuilder().setId("early"));
            east.awaitProblem(NAME, MIRROR_PROBLEM_KIND_RETRACTIONS);
            assertThat(read(east, NAME, 7)).doesNotContain("early");
            west.admin.deleteRecords(Map.of(new TopicPartition(NAME, 0), 2L));
            eventually(() -> assertThat(east.mirrors.describe(NAME).getReport().getProblemsList())
                    .isEmpty());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"deleted", "purged", "recreated", "failed over"})
    void aStandbyGetsTheRetractionOfATopicThatWasDeletedDuringAPause(String fate) {
        try (LinkSite east = new LinkSite(1);
                LinkSite west = new LinkSite(1)) {
            east.admin.createTopic(NAME, 1, 0, Map.of("fork.offset.gap", "0"));
            east.write(NAME, "good", "bad");
            west.mirrors.create(east.spec(NAME).build());
            west.awaitRecords(NAME, "good", "bad");
            west.pause(NAME);
            retract(east, "late", 1, 2);
            east.admin.deleteTopic(NAME);
            if (!fate.equals("deleted")) {
                east.admin.listDeletedTopics().forEach(east.admin::purgeTopic);
            }
            if (fate.equals("recreated")) {
                east.create(NAME, "another", "topic");
            }

            if (fate.equals("failed over")) {
                west.mirrors.failover(NAME);
            } else {
                west.mirrors.resume(NAME);
            }

            eventually(() -> assertThat(read(west, NAME, 2)).containsExactly("good"));
        }
    }

    @Test
    void theCopyOfADeletedLinkHidesNoNewRecord() {
        try (LinkSite east = new LinkSite(1);
                LinkSite west = new LinkSite(1)) {
            east.admin.createTopic(NAME, 1, 0, Map.of());
            east.write(NAME, "good", "bad");
            retract(east, "longer", 1, 9);
            west.mirrors.create(east.spec(NAME).build());
            assertThat(read(west, NAME, 2)).containsExactly("good");
            west.mirrors.delete(NAME);

            List<TopicAlteration> opening = List.of(TopicAlteration.newBuilder()
                    .setTopicId(west.topic(NAME).getTopicId())
                    .setState(TopicState.TOPIC_STATE_WRITABLE)
                    .build());
            west.admin.alterTopics(opening);
            west.admin.alterTopics(opening);
            eventually(() ->
                    assertThat(west.topic(NAME).getStatus().getState()).isEqualTo(TopicState.TOPIC_STATE_UNSPECIFIED));
            west.write(NAME, "new");

            assertThat(read(west, NAME, 3)).containsExactly("good", "new");
        }
    }

    @Test
    @Tag("full")
    void aCopyKeepsTheRecordsThatItsSourceHasLostWhateverTheClocksSay() {
        try (LinkSite east = new LinkSite(3);
                LinkSite west = new LinkSite(1)) {
            east.admin.createTopic(
                    NAME, 1, 2, Map.of("unclean.leader.election.enable", "true", "min.insync.replicas", "1"));
            List<Integer> replicas = east.topic(NAME).getPartitions(0).getReplicasList();
            east.write(NAME, "bad");
            int firstEpoch = east.topic(NAME).getPartitions(0).getLeaderEpoch();
            west.mirrors.create(east.spec(NAME).build());
            east.cluster.stop(replicas.get(1));
            east.write(NAME, "lost");
            west.awaitRecords(NAME, "bad", "lost");
            west.pause(NAME);
            east.cluster.kill(replicas.get(0));
            east.cluster.start(replicas.get(1));
            east.write(NAME, "worse");
            int lastEpoch = east.topic(NAME).getPartitions(0).getLeaderEpoch();

            RetractedSpan.Builder anyTime = RetractedSpan.newBuilder().setArrivedUntilMs(Long.MAX_VALUE);
            change(
                    east,
                    RETRACTION_CHANGE_RETRACT,
                    Retraction.newBuilder()
                            .setId("both")
                            .addSpans(anyTime.setEndOffset(1).setLeaderEpoch(firstEpoch))
                            .addSpans(anyTime.setStartOffset(1).setEndOffset(2).setLeaderEpoch(lastEpoch)));
            west.mirrors.resume(NAME);

            assertThat(read(east, NAME, 2)).isEmpty();
            eventually(() -> assertThat(read(west, NAME, 2)).containsExactly("lost"));
        }
    }

    @Test
    void aCopyKeepsARecordOfAnEarlierEpochThatItHasImportedSinceItsLastCheckpoint() {
        try (LinkSite east = new LinkSite(1);
                LinkSite west = new LinkSite(1)) {
            east.create(NAME, "saved");
            west.mirrors.create(east.spec(NAME).build());
            west.awaitRecords(NAME, "saved");
            east.write(NAME, "recent");
            west.awaitRecords(NAME, "saved", "recent");

            RetractedSpan.Builder span = RetractedSpan.newBuilder()
                    .setStartOffset(1)
                    .setEndOffset(2)
                    .setLeaderEpoch(east.topic(NAME).getPartitions(0).getLeaderEpoch() + 1)
                    .setArrivedUntilMs(Long.MAX_VALUE);
            change(
                    east,
                    RETRACTION_CHANGE_RETRACT,
                    Retraction.newBuilder().setId("later").addSpans(span));
            retract(east, "marker", 0, 1);

            eventually(() -> assertThat(read(west, NAME, 2)).doesNotContain("saved"));
            assertThat(read(west, NAME, 2)).containsExactly("recent");
        }
    }

    @Test
    @Tag("full")
    void aRunningCopyTakesARetractionWhoseLastRecordsItsSourceHasLost() {
        try (LinkSite east = new LinkSite(3);
                LinkSite west = new LinkSite(1)) {
            east.admin.createTopic(
                    NAME, 1, 2, Map.of("unclean.leader.election.enable", "true", "min.insync.replicas", "1"));
            List<Integer> replicas = east.topic(NAME).getPartitions(0).getReplicasList();
            east.write(NAME, "bad");
            int firstEpoch = east.topic(NAME).getPartitions(0).getLeaderEpoch();
            east.cluster.stop(replicas.get(1));
            east.write(NAME, "lost");
            east.cluster.kill(replicas.get(0));
            east.cluster.start(replicas.get(1));
            east.write(NAME, "good");
            west.mirrors.create(east.spec(NAME).build());
            west.awaitRecords(NAME, "bad", "good");

            RetractedSpan.Builder span = RetractedSpan.newBuilder()
                    .setEndOffset(2)
                    .setLeaderEpoch(firstEpoch)
                    .setArrivedUntilMs(Long.MAX_VALUE);
            change(
                    east,
                    RETRACTION_CHANGE_RETRACT,
                    Retraction.newBuilder().setId("late").addSpans(span));

            assertThat(read(east, NAME, 2)).containsExactly("good");
            eventually(() -> assertThat(read(west, NAME, 2)).containsExactly("good"));
        }
    }

    @Test
    void aSwitchoverKeepsACompactedTopicCompactedAfterAPrune() {
        try (LinkSite east = new LinkSite(1);
                LinkSite west = new LinkSite(1)) {
            east.admin.createTopic(NAME, 1, 0, Map.of());
            east.write(NAME, "good", "bad");
            retract(east, "pruned", 1, 2);
            west.mirrors.create(east.spec(NAME).build());
            assertThat(read(west, NAME, 2)).containsExactly("good");
            east.admin.deleteRecords(Map.of(new TopicPartition(NAME, 0), 2L));
            change(east, RETRACTION_CHANGE_FORGET, Retraction.newBuilder().setId("pruned"));
            east.admin.alterConfigs(NAME, Map.of("cleanup.policy", "compact"), List.of());

            west.mirrors.switchover(NAME);

            eventually(() ->
                    assertThat(west.topic(NAME).getStatus().getState()).isEqualTo(TopicState.TOPIC_STATE_UNSPECIFIED));
            assertThat(west.topic(NAME).getConfigsMap()).containsEntry("cleanup.policy", "compact");
        }
    }

    @Test
    void aSwitchoverIsRefusedWhileTheTargetRefusesAConfig(@TempDir Path tier) {
        try (LinkSite east = new LinkSite(1);
                LinkSite west = new LinkSite(
                        1, Map.of("remote.log.storage.url", tier.toUri().toString()))) {
            east.create(NAME, "a");
            west.mirrors.create(east.spec(NAME).build());
            west.awaitRecords(NAME, "a");
            eventually(() -> west.admin.alterConfigs(NAME, Map.of("remote.storage.enable", "true"), List.of()));
            east.admin.alterConfigs(NAME, Map.of("cleanup.policy", "compact"), List.of());
            west.awaitProblem(NAME, MIRROR_PROBLEM_KIND_CONFIG);

            assertThatThrownBy(() -> west.mirrors.switchover(NAME)).hasMessageContaining("a config is not copied");

            east.admin.alterConfigs(NAME, Map.of("cleanup.policy", "delete"), List.of());
            eventually(() -> assertThat(west.mirrors.describe(NAME).getReport().getProblemsList())
                    .isEmpty());
            west.mirrors.switchover(NAME);
        }
    }

    /** The bound admits every record, as that of a site whose clock is ahead does. */
    private static void retract(LinkSite site, String id, long startOffset, long endOffset) {
        RetractedSpan.Builder span = RetractedSpan.newBuilder()
                .setStartOffset(startOffset)
                .setEndOffset(endOffset)
                .setArrivedUntilMs(Long.MAX_VALUE);
        change(
                site,
                RETRACTION_CHANGE_RETRACT,
                Retraction.newBuilder().setId(id).addSpans(span));
    }

    private static void change(LinkSite site, RetractionChange change, Retraction.Builder row) {
        try (RetractionClient client = new RetractionClient(site.cluster.clientConfig())) {
            client.change(
                    change,
                    List.of(row.setTopicId(site.topic(NAME).getTopicId()).build()));
        }
    }

    /** Everything that a consumer gets on its way to an offset. */
    private static List<String> read(LinkSite site, String topic, long endOffset) {
        TopicPartition partition = new TopicPartition(topic, 0);
        List<String> values = new ArrayList<>();
        eventually(() -> site.topic(topic));
        try (Consumer consumer = Consumer.create(site.cluster.clientConfig().with("auto.offset.reset", "earliest"))) {
            consumer.assign(List.of(partition));
            eventually(() -> {
                consumer.poll(Duration.ofMillis(50)).forEach(record -> values.add(LinkSite.text(record)));
                assertThat(consumer.position(partition)).isEqualTo(endOffset);
            });
        }
        return values;
    }
}
