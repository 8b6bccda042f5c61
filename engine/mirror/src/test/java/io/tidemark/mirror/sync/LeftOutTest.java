// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.mirror.source.Inventory;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LeftOutTest {
    private final MetadataSite east = new MetadataSite("east");
    private final MetadataSite west = new MetadataSite("west");

    @Test
    void onlyTheNamesOfInternalTopicsAreRefused() {
        List.of("__connect", "__transaction_state", "__consumer.offsets", "tidemark-drill-results")
                .forEach(name -> east.create(name, TopicStatus.getDefaultInstance()));
        west.linkTo(east, "");

        TopicSync sync = west.follow(east);

        assertThat(west.image.topicIds()).containsOnlyKeys("__connect", "tidemark-drill-results");
        assertThat(sync.problems())
                .extracting(MirrorProblem::getSubject)
                .containsExactly("__consumer.offsets", "__transaction_state");
        assertThat(SwitchoverCheck.ofProblems(sync.problems())).contains("use a prefix");
    }

    @Test
    void aLinkThatCarriesEverythingHasNoOmissions() {
        west.linkTo(east, "");

        assertThat(omissions(west.link(), List.of(topic("orders")), Inventory.NONE))
                .isEmpty();
    }

    @Test
    void eachKindTakesOneLineWhateverItsSize() {
        west.linkTo(east, "");
        MirrorLink.Builder link = west.link().toBuilder();
        link.getSpecBuilder().addExcludeTopics("t.*").setSkipGroups(true);
        Inventory inventory = new Inventory(
                List.of("orders.diverged.1"),
                Map.of(Inventory.GroupKind.SHARE, List.of("workers"), Inventory.GroupKind.STREAMS, List.of()),
                List.of(),
                List.of(),
                List.of(),
                Map.of(Inventory.HIDDEN, Inventory.MAY_HIDE));
        List<SourceTopic> topics =
                IntStream.range(0, 1_000).mapToObj(i -> topic("t" + i)).toList();

        List<MirrorProblem> omissions = omissions(link.build(), topics, inventory);

        assertThat(omissions)
                .extracting(MirrorProblem::getSubject)
                .containsExactly("Topics", "Restoring or diverged topics", "Groups", "Share groups", Inventory.HIDDEN);
        assertThat(omissions.get(0).getMessage()).endsWith("and 990 more");
    }

    @Test
    void aConfigIsNamedIfItIsUnknownOrTheCopyIsWeaker() {
        assertThat(omitted(Map.of(
                        "min.insync.replicas", "2", "remote.storage.enable", "false", "segment.index.bytes", "9")))
                .isEmpty();
        assertThat(omitted(Map.of("min.insync.replicas", "3", "remote.storage.enable", "true", "vendor.key", "x")))
                .containsExactlyInAnyOrder("min.insync.replicas", "remote.storage.enable", "vendor.key");
    }

    @Test
    void aMinimumOfRacksIsNamedIfTheCopyLacksIt() {
        assertThat(omitted(Map.of("min.insync.racks", "1"))).isEmpty();
        assertThat(omitted(Map.of("min.insync.racks", "2"))).containsExactly("min.insync.racks");
        assertThat(ConfigSync.of(Map.of("min.insync.racks", "2")).accepted()).isEmpty();
    }

    private List<String> omitted(Map<String, String> configs) {
        return Omissions.configs(configs, west.image, new UUID(1, 1));
    }

    private List<MirrorProblem> omissions(MirrorLink link, List<SourceTopic> topics, Inventory inventory) {
        return Omissions.of(west.image, link, topics, List.of("billing"), inventory, List.of());
    }

    private static SourceTopic topic(String name) {
        return new SourceTopic(name, new UUID(1, name.hashCode()), 1, List.of());
    }
}
