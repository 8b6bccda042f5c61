// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.Lifetimes;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorReport;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicLifetimes;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The quorum records the lifetimes of topics, and a link names those that it never saw. */
class TopicLifetimesTest {
    private static final TopicStatus PLAIN = TopicStatus.getDefaultInstance();

    private final MetadataSite east = new MetadataSite("east");
    private final MetadataSite west = new MetadataSite("west");

    @Test
    void aLifetimeBeginsWhenATopicBecomesReadableAndEndsWithItsDeletion() {
        east.timeMs = 10;
        east.create(
                "t",
                TopicStatus.newBuilder()
                        .setState(TopicState.TOPIC_STATE_RESTORING)
                        .setOwner("restore")
                        .build());
        east.create("tidemark-drill-0123456789ab", PLAIN);
        UUID id = east.topic("t").topicId();
        east.timeMs = 20;
        east.setState("t", TopicState.TOPIC_STATE_WRITABLE);
        east.apply(new TopicStateCommands.Alter(List.of(TopicAlteration.newBuilder()
                .setTopicId(Uuids.toBytes(id))
                .setNewName("u")
                .build())));
        east.timeMs = 30;
        east.apply(new ClusterCommand.DeleteTopic(id, 100L));
        east.timeMs = 40;
        east.apply(new ClusterCommand.UndeleteTopic(id, ""));
        east.timeMs = 50;
        east.apply(new ClusterCommand.DeleteTopic(id, 100L));
        east.apply(new ClusterCommand.DeleteTopic(id, 0L));

        assertThat(lifetimes(0).getTopicsList())
                .map(topic -> topic.getNamesList() + " " + topic.getCreatedMs() + "-" + topic.getDeletedMs())
                .containsExactly("[t, u] 20-30", "[u] 40-50");
        assertThat(lifetimes(31).getTopicsCount()).isOne();
        assertThat(Lifetimes.since(east.image, 0, "t"::equals).getTopicsList())
                .as("hidden by an ACL")
                .isEmpty();
    }

    @Test
    @Tag("full")
    void theOldestDeletionsGiveWayToTheTimeUntilWhichTheyAreForgotten() {
        west.linkTo(east, "");
        for (int count = 1; count <= Lifetimes.DELETED_MAX + 2; count++) {
            comeAndGo("t" + count, 10L * count, 10L * count + 5);
        }

        assertThat(lifetimes(0).getTopicsCount()).isEqualTo(Lifetimes.DELETED_MAX);
        assertThat(lifetimes(0).getForgottenUntilMs()).isEqualTo(25);
        assertThat(east.image.rows(Lifetimes.LIVE)).isEmpty();
        assertThat(unseen().getTopicsCount()).isEqualTo(100);
        assertThat(uncopiedAt(5_000)).singleElement().asString().contains("too many topics to name");
        assertThat(uncopiedAt(20_000)).isEmpty();
    }

    @Test
    void aLinkNamesTheSelectedTopicsThatItNeverCopied() {
        comeAndGo("earlier", 1, 2);
        west.timeMs = 5;
        west.linkTo(east, "x.");
        west.apply(Links.change(west.link())
                .setLink(west.link().toBuilder()
                        .setSpec(west.link().getSpec().toBuilder().addExcludeTopics("excluded"))));
        List.of("copied", "discarded").forEach(name -> east.create(name, PLAIN));
        west.follow(east);
        east.timeMs = 8;
        List.of("copied", "discarded").forEach(name -> delete(east, name));
        delete(west, "x.discarded");
        comeAndGo("excluded", 10, 20);
        comeAndGo("jobs", 10, 20);
        comeAndGo("jobs", 30, 40);

        assertThat(UnseenTopics.omission(unseen()).orElseThrow().getMessage())
                .endsWith(
                        ": x.jobs (deleted at 1970-01-01T00:00:00.020Z), x.jobs (deleted at 1970-01-01T00:00:00.040Z)");
        assertThat(List.of(15L, 35L))
                .allSatisfy(keptMs -> assertThat(uncopiedAt(keptMs)).containsExactly("x.jobs"));
        assertThat(List.of(9L, 25L, 40L))
                .allSatisfy(keptMs -> assertThat(uncopiedAt(keptMs)).isEmpty());
    }

    private void comeAndGo(String name, long createdMs, long deletedMs) {
        east.timeMs = createdMs;
        east.create(name, PLAIN);
        east.timeMs = deletedMs;
        delete(east, name);
    }

    private static void delete(MetadataSite site, String name) {
        site.apply(new ClusterCommand.DeleteTopic(site.topic(name).topicId(), 0L));
    }

    private TopicLifetimes lifetimes(long sinceMs) {
        return Lifetimes.since(east.image, sinceMs, name -> true);
    }

    private TopicLifetimes unseen() {
        return UnseenTopics.of(west.image, west.link(), lifetimes(west.link().getCreatedMs()));
    }

    private List<String> uncopiedAt(long keptMs) {
        return UncopiedTopics.of(
                west.image,
                MirrorDescription.newBuilder()
                        .setLink(west.link())
                        .setReport(MirrorReport.newBuilder().setUnseen(unseen()))
                        .addPartitions(MirrorPartitionStatus.newBuilder()
                                .setTopic("other")
                                .setKeptUntilMs(keptMs))
                        .build());
    }
}
