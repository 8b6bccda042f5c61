// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.integration.mirror.LinkSite.eventually;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_LOCAL_GROUP;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_NAME_CLASH;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_SOURCE_DELETED;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_SOURCE_RECREATED;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILBACK;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_SWITCHOVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.producer.Producer;
import io.tidemark.v1.AlterMirrorRequest;
import io.tidemark.v1.MirrorSwitchOptions;
import io.tidemark.v1.MirrorTail;
import io.tidemark.v1.SwitchMirrorRequest;
import io.tidemark.v1.TopicAlteration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Links between two single-node clusters, through the public API. */
@Timeout(120)
@Tag("ci")
class LinkPatternsTest extends TwoLinkSites {
    @Test
    void activePassiveFailsOverFailsBackAndSwitchesBack() {
        east.create("orders", "a", "b");
        east.commit("orders", "orders", 1);
        west.mirrors.create(east.spec("orders").build());
        west.awaitRecords("orders", "a", "b");
        west.awaitCommitted("orders", "orders", 1);
        west.assertRefusesWrites("orders");
        west.pause("orders");
        east.write("orders", "unmirrored");

        assertThat(west.mirrors.plan("orders", MIRROR_SWITCH_FAILOVER).getStepsList())
                .hasSize(4);
        west.assertRefusesWrites("orders");
        assertThat(west.mirrors.failover("orders").getPartitions(0).getForkOffset())
                .isEqualTo(2);
        west.write("orders", "c");
        west.commit("orders", "orders", 3);

        MirrorTail tail = MirrorTail.newBuilder()
                .setTopic("orders")
                .setForkOffset(2)
                .setEndOffset(3)
                .setKeptAs("orders.diverged.1")
                .build();
        assertThat(west.mirrors.plan("orders", MIRROR_SWITCH_FAILBACK).getTailsList())
                .containsExactly(tail);
        assertThat(west.mirrors.failback("orders").getLink().getTailsList()).containsExactly(tail);
        east.awaitRecords("orders.diverged.1", "a", "b", "unmirrored");
        assertThat(east.topic("orders.diverged.1").getStatus().getCleanupHeld()).isTrue();

        east.mirrors.switchover("orders");
        assertThat(east.committed("orders", "orders")).isEqualTo(3);
        west.assertRefusesWrites("orders");
        east.write("orders", "d");
        east.commit("orders", "orders", 4);
        east.awaitRecordsAndGaps("orders", "a", "b", "c", "d");
        west.awaitRecordsAndGaps("orders", "a", "b", "c", "d");
        west.awaitCommitted("orders", "orders", 4);
        assertThat(west.topics("orders")).containsExactly("orders");
    }

    @Test
    @Tag("full")
    void activeActiveDoesNotLoopEvenAfterALinkIsDeleted() {
        east.create("clicks", "e");
        west.create("clicks", "w");
        west.mirrors.create(east.spec("clicks").setPrefix("east.").build());
        east.mirrors.create(west.spec("clicks").setPrefix("west.").build());
        west.awaitRecords("east.clicks", "e");
        east.awaitRecords("west.clicks", "w");
        assertThatThrownBy(() -> west.mirrors.switchover("clicks"))
                .hasMessageContaining("another mirror with this name");

        east.mirrors.delete("clicks");
        east.create("z-clicks", "later");
        west.awaitRecords("east.z-clicks", "later");
        assertThat(west.topics("clicks")).containsExactly("clicks", "east.clicks", "east.z-clicks");
        assertThat(east.topics("clicks")).containsExactly("clicks", "west.clicks", "z-clicks");
    }

    @Test
    @Tag("full")
    void aggregationKeepsSourcesApartAndChecksTheirIds() {
        try (LinkSite north = new LinkSite(1)) {
            east.create("sales", "e");
            north.create("sales", "n", "o");
            north.commit("sales", "sales", 2);
            west.mirrors.create(
                    east.spec("sales").setName("east").setPrefix("east.").build());
            west.mirrors.create(
                    north.spec("sales").setName("north").setPrefix("north.").build());

            west.awaitRecords("east.sales", "e");
            west.awaitRecords("north.sales", "n", "o");
            west.awaitCommitted("sales", "north.sales", 2);
            assertThatThrownBy(() -> west.mirrors.alter(AlterMirrorRequest.newBuilder()
                            .setName("east")
                            .setSource(north.cluster.bootstrapServers())
                            .build()))
                    .hasMessageContaining("but the mirror follows");
            west.deleteLinks();
        }
    }

    @Test
    @Tag("full")
    void migrationUnderLoadKeepsEveryAcknowledgedRecord() {
        east.create("ledger", "first");
        west.mirrors.create(east.spec("ledger").build());
        List<String> acknowledged = new ArrayList<>(List.of("first"));
        CompletableFuture<?> writer = CompletableFuture.runAsync(() -> {
            try (Producer producer = Producer.create(east.cluster.clientConfig())) {
                for (int i = 0; i < 1_000_000; i++) {
                    producer.send(LinkSite.record("ledger", "v" + i)).join();
                    acknowledged.add("v" + i);
                }
            }
        });
        east.commit("ledger", "ledger", 1);
        west.mirrors.submit(SwitchMirrorRequest.newBuilder()
                .setName("ledger")
                .setKind(MIRROR_SWITCH_SWITCHOVER)
                .setExecute(true)
                .setOptions(MirrorSwitchOptions.newBuilder().setNoReverse(true))
                .build());
        west.mirrors.awaitSwitch("ledger", LinkSite.LIMIT);

        assertThatThrownBy(writer::join).hasCauseInstanceOf(TidemarkException.class);
        west.awaitRecords("ledger", acknowledged.toArray(String[]::new));
        assertThat(west.committed("ledger", "ledger")).isEqualTo(1);
        assertThat(east.mirrors.list()).isEmpty();
    }

    @Test
    @Tag("full")
    void aPrefixedLinkSwitchesBackAndForthWithoutCopyingAgain() {
        east.create("carts", "a");
        ByteString id = east.topic("carts").getTopicId();
        west.mirrors.create(east.spec("carts").setPrefix("east.").build());
        for (String value : List.of("b", "c")) {
            west.mirrors.switchover("carts");
            west.write("east.carts", "w" + value);
            east.mirrors.switchover("carts");
            east.write("carts", "e" + value);
        }

        west.awaitRecords("east.carts", "a", "wb", "eb", "wc", "ec");
        assertThat(east.topic("carts").getTopicId()).isEqualTo(id);
        assertThat(west.topics("carts")).containsExactly("east.carts");
    }

    @Test
    @Tag("full")
    void followsPartitionsAndEffectiveConfigs() {
        east.admin.alterConfigs("", Map.of("retention.ms", "123456789"), List.of());
        west.mirrors.create(east.spec("users").build());
        east.admin.createTopic("users", 1, 1, Map.of("cleanup.policy", "compact", "segment.ms", "77777"));
        eventually(() -> west.topic("users"));
        assertThat(west.topic("users").getConfigsMap())
                .containsEntry("cleanup.policy", "compact")
                .containsEntry("retention.ms", "123456789");

        east.admin.addPartitions("users", 3);
        east.admin.alterConfigs("users", Map.of(), List.of("segment.ms"));
        eventually(() -> assertThat(west.topic("users").getConfigsMap()).containsEntry("segment.ms", "604800000"));
        eventually(() -> assertThat(west.topic("users").getPartitionsCount()).isEqualTo(3));
        assertThatThrownBy(() -> west.admin.addPartitions("users", 4)).hasMessageContaining("mirror");
    }

    @Test
    @Tag("full")
    void groupsAreClampedFollowRewindsAndKeepLocalCommits() {
        east.create("jobs", "a", "b", "c");
        west.mirrors.create(east.spec("jobs").build());
        east.commit("jobs", "jobs", 100);
        west.awaitCommitted("jobs", "jobs", 3);
        east.commit("jobs", "jobs", 0);
        west.awaitCommitted("jobs", "jobs", 0);

        west.commit("jobs", "jobs", 2);
        west.cluster.kill(1);
        east.commit("jobs", "jobs", 1);
        east.commit("jobs-other", "jobs", 1);
        west.startStoppedNodes();
        west.awaitCommitted("jobs-other", "jobs", 1);
        west.awaitProblem("jobs", MIRROR_PROBLEM_KIND_LOCAL_GROUP);
        assertThat(west.committed("jobs", "jobs")).isEqualTo(2);
    }

    @Test
    @Tag("full")
    void aClashOrARecreatedSourceNeverCostsLocalData() {
        east.create("stock", "old");
        west.create("stock", "local");
        west.commit("local", "stock", 1);
        west.mirrors.create(east.spec("stock").build());
        west.awaitProblem("stock", MIRROR_PROBLEM_KIND_NAME_CLASH);
        west.admin.renameTopic("stock", "mine");
        west.awaitRecords("stock", "old");

        east.admin.deleteTopic("stock");
        west.awaitProblem("stock", MIRROR_PROBLEM_KIND_SOURCE_DELETED);
        east.create("stock", "new", "newer");
        west.awaitProblem("stock", MIRROR_PROBLEM_KIND_SOURCE_RECREATED);
        assertThatThrownBy(() -> west.mirrors.switchover("stock")).hasMessageContaining("resync");
        west.mirrors.resync("stock");
        west.cluster.kill(1);
        west.startStoppedNodes();

        west.awaitRecords("stock", "new", "newer");
        west.awaitRecords("stock.diverged.1", "old");
        west.awaitRecords("mine", "local");
        assertThat(west.committed("local", "mine")).isEqualTo(1);
    }

    @Test
    @Tag("full")
    void aRecreatedLinkContinuesItsTopics() {
        east.create("audit", "a");
        west.mirrors.create(east.spec("audit").build());
        west.awaitRecords("audit", "a");
        west.mirrors.delete("audit");
        west.assertRefusesWrites("audit");
        east.write("audit", "b");

        west.mirrors.create(east.spec("audit").build());
        west.awaitRecords("audit", "a", "b");
    }

    @Test
    @Tag("full")
    void runningClientsFollowTheNameWhenTopicsAreExchanged() {
        east.create("blue");
        east.create("green", "g0", "g1");
        east.commit("paint", "green", 1);
        try (Producer producer = Producer.create(east.cluster.clientConfig());
                GroupConsumer consumer = GroupConsumer.create(
                        east.cluster.clientConfig().with("group.id", "paint").with("auto.offset.reset", "earliest"))) {
            consumer.subscribe(List.of("blue"));
            producer.send(LinkSite.record("blue", "b0")).join();
            LinkSite.awaitPolled(consumer, "b0");

            east.admin.alterTopics(List.of(rename("blue", "green"), rename("green", "blue")));
            LinkSite.awaitPolled(consumer, "g1");
            eventually(() ->
                    assertThat(producer.send(LinkSite.record("blue", "g2"))).succeedsWithin(LinkSite.LIMIT));
            LinkSite.awaitPolled(consumer, "g2");
            east.awaitRecords("green", "b0");
        }
    }

    @Test
    @Tag("full")
    void badInputIsRefusedWithItsCause() {
        Map.of(
                        "cannot mirror itself",
                        west.spec("x"),
                        "not a regular expression",
                        east.spec("x").addTopics("*"),
                        "unknown scheme",
                        east.spec("x").setSource("ftp://" + east.cluster.bootstrapServers()),
                        "name must have",
                        east.spec("a b"),
                        "prefix",
                        east.spec("x").setPrefix("a b"),
                        "throttle",
                        east.spec("x").setThrottleBytesPerS(-1),
                        "replication factor",
                        east.spec("x").setReplicationFactor(3),
                        "no.such.setting",
                        east.spec("x").putClientConfigs("no.such.setting", "1"))
                .forEach((cause, spec) -> assertThatThrownBy(() -> west.mirrors.create(spec.build()))
                        .hasMessageContaining(cause));
        assertThatThrownBy(() -> west.mirrors.failover("x")).hasMessageContaining("no such mirror");

        east.cluster.kill(1);
        try {
            assertThatThrownBy(() -> west.mirrors.create(east.spec("x").build()))
                    .hasMessageContaining("cannot read the source")
                    .hasMessageContaining(east.cluster.bootstrapServers());
        } finally {
            east.startStoppedNodes();
        }
        assertThat(west.mirrors.list()).isEmpty();
    }

    private static TopicAlteration rename(String from, String to) {
        return TopicAlteration.newBuilder()
                .setTopicId(east.topic(from).getTopicId())
                .setNewName(to)
                .build();
    }
}
