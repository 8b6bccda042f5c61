// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.integration.mirror.LinkSite.eventually;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_TOPIC_NOT_WRITABLE;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_RESYNC;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_SWITCHOVER;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;
import static io.tidemark.v1.TopicState.TOPIC_STATE_WRITABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.TidemarkException;
import io.tidemark.v1.MirrorSwitchOptions;
import io.tidemark.v1.SwitchMirrorRequest;
import io.tidemark.v1.TopicAlteration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients cannot take the names of a link, on clusters that create topics automatically. The links have no filter. */
@Timeout(180)
@Tag("ci")
class OwnedNamesTest {
    private static final Map<String, String> SETTINGS =
            Map.of("offsets.topic.num.partitions", "1", "auto.create.topics.enable", "true");

    private LinkSite east;
    private LinkSite west;

    @BeforeEach
    void start() {
        east = new LinkSite(1, SETTINGS);
        west = new LinkSite(1, SETTINGS);
        east.create("orders", "a");
        west.mirrors.create(east.spec("dr").clearTopics().build());
        west.awaitRecords("orders", "a");
    }

    @AfterEach
    void stop() {
        try {
            west.close();
        } finally {
            east.close();
        }
    }

    @Test
    void producersCannotWriteToTheOldSourceDuringAFailback() {
        try (RetryingProducer active = new RetryingProducer(west, "orders")) {
            active.assertRefused();
            failOver();
            try (RetryingProducer stale = new RetryingProducer(east, "orders");
                    RetryingProducer fresh = new RetryingProducer(east, "fresh")) {
                stale.assertRefused();
                assertThat(west.mirrors.failback("dr").getLink().getReversalProblemsList())
                        .isEmpty();
                stale.assertRefused();
                fresh.assertRefused();
            }
            active.awaitWrite();
            active.stop();
            east.awaitRecords("orders", orders(active.acknowledged));
        }
    }

    @Test
    @Tag("full")
    void producersCannotWriteToTheOldSourceDuringAnIncrementalFailback() {
        west.pause("dr");
        east.write("orders", "tail");
        failOver();
        try (RetryingProducer active = new RetryingProducer(west, "orders");
                RetryingProducer stale = new RetryingProducer(east, "orders")) {
            stale.assertRefused();
            assertThat(west.failBackIncrementally("dr").getFullCopiesList()).isEmpty();
            stale.assertRefused();
            active.stop();
            // The failover has skipped the offset of the lost tail.
            east.awaitRecordsAndGaps("orders", orders(active.acknowledged));
        }
    }

    @Test
    @Tag("full")
    void onlyOneSiteTakesWritesThroughASplitASwitchoverAndItsReversal() {
        try (RetryingProducer first = new RetryingProducer(east, "orders");
                RetryingProducer second = new RetryingProducer(west, "orders")) {
            first.awaitWrite();
            west.mirrors.split("dr", "part", List.of("orders"));
            second.assertRefused();
            west.mirrors.switchover("part");
            first.awaitRefusal();
            second.awaitWrite();
            east.admin.deleteTopic("orders");
            first.awaitRefusal();
            eventually(() -> east.mirrors.switchover("part"));
            second.awaitRefusal();
            first.awaitWrite();
        }
    }

    @Test
    @Tag("full")
    void aFencedSourceGetsNoWritableTopicInAnyWay() {
        east.admin.createTopic("deleted", 1, 1, Map.of("delete.grace.ms", "600000"));
        east.admin.deleteTopic("deleted");
        failOver();

        assertCannotCreate(east, "fresh");
        assertRefused(() -> east.admin.undeleteTopic("deleted"));
        assertRefused(() -> east.admin.alterTopics(List.of(TopicAlteration.newBuilder()
                .setTopicId(east.topic("orders").getTopicId())
                .setState(TOPIC_STATE_WRITABLE)
                .build())));
        east.admin.deleteTopic("orders");
        assertCannotCreate(east, "orders");

        west.mirrors.delete("dr");
        east.create("fresh", "a");
    }

    @Test
    @Tag("full")
    void aMigratedSourceGetsNoNewTopic() {
        west.mirrors.submit(SwitchMirrorRequest.newBuilder()
                .setName("dr")
                .setKind(MIRROR_SWITCH_SWITCHOVER)
                .setExecute(true)
                .setOptions(MirrorSwitchOptions.newBuilder().setNoReverse(true))
                .build());
        west.mirrors.awaitSwitch("dr", LinkSite.LIMIT);

        assertCannotCreate(east, "fresh");
    }

    @Test
    @Tag("full")
    void anAbortLetsTheSourceCreateTopicsAgain() {
        west.mirrors.throttle("dr", 1);
        Stream.of("b", "c", "d").forEach(value -> east.write("orders", value.repeat(10_000)));
        west.start("dr", MIRROR_SWITCH_SWITCHOVER);
        eventually(() -> assertThat(east.topic("orders").getStatus().getState()).isEqualTo(TOPIC_STATE_READ_ONLY));
        assertCannotCreate(east, "fresh");

        west.mirrors.abort("dr");
        east.create("fresh", "a");
    }

    @Test
    @Tag("full")
    void aPausedLinkKeepsTheNameOfANewSourceTopicAndNoOther() {
        west.pause("dr");
        east.create("late", "e");

        assertCannotCreate(west, "late");
        west.create("own", "w");
        assertRefused(() -> west.admin.renameTopic("own", "late"));
        try (RetryingProducer local = new RetryingProducer(west, "own-too")) {
            local.awaitWrite();
        }
        west.mirrors.resume("dr");
        west.awaitRecords("late", "e");
    }

    @Test
    @Tag("full")
    void aFailoverNamesATopicThatTheLostSourceCreatedDuringAPause() {
        west.pause("dr");
        east.create("late", "e");
        SwitchMirrorRequest preview = SwitchMirrorRequest.newBuilder()
                .setName("dr")
                .setKind(MIRROR_SWITCH_FAILOVER)
                .build();
        eventually(() -> assertThat(west.mirrors.submit(preview).getWarningsList())
                .contains("Selected topics have no copy here, or lack partitions: late."));
        east.cluster.kill(1);

        west.mirrors.failover("dr");

        assertThat(west.mirrors.describe("dr").getLink().getUncopiedTopicsList())
                .containsExactly("late");
    }

    @Test
    @Tag("full")
    void aResyncOrADeletionFreesNoNameWhileTheSourceIsDown() {
        east.create("carts", "a");
        west.awaitRecords("carts", "a");
        east.cluster.kill(1);
        try (RetryingProducer early = new RetryingProducer(west, "orders")) {
            west.mirrors.submit(SwitchMirrorRequest.newBuilder()
                    .setName("dr")
                    .setKind(MIRROR_SWITCH_RESYNC)
                    .addTopics("orders")
                    .setExecute(true)
                    .build());
            west.admin.deleteTopic("carts");
            assertCannotCreate(west, "carts");
            west.create("own", "w");
            early.assertRefused();

            east.startStoppedNodes();
            west.awaitRecords("orders", "a");
            west.awaitRecords("carts", "a");
            early.assertRefused();
        }
    }

    @Test
    @Tag("full")
    void twoClustersStillMirrorTheirOwnTopicsToEachOther() {
        east.mirrors.create(west.spec("back").clearTopics().build());
        try (RetryingProducer here = new RetryingProducer(east, "clicks");
                RetryingProducer there = new RetryingProducer(west, "views")) {
            here.awaitWrite();
            there.awaitWrite();
        }
        eventually(() -> assertThat(west.mirrors.describe("dr").getTopicsList()).containsExactly("clicks", "orders"));
        eventually(
                () -> assertThat(east.mirrors.describe("back").getTopicsList()).containsExactly("views"));

        east.admin.deleteTopic("orders");
        east.create("orders", "again");
    }

    private void failOver() {
        west.mirrors.failover("dr");
        eventually(() -> assertThat(west.mirrors.describe("dr").getLink().getSourceFenced())
                .isTrue());
    }

    private static String[] orders(List<String> later) {
        return Stream.concat(Stream.of("a"), later.stream()).toArray(String[]::new);
    }

    private static void assertCannotCreate(LinkSite site, String topic) {
        try (RetryingProducer producer = new RetryingProducer(site, topic);
                Admin kafka = Admin.create(Map.of("bootstrap.servers", site.cluster.kafkaBootstrap()))) {
            producer.assertRefused();
            assertThatThrownBy(() -> kafka.createTopics(List.of(new NewTopic(topic, 1, (short) 1)))
                            .all()
                            .get())
                    .cause()
                    .isInstanceOf(PolicyViolationException.class)
                    .hasMessageContaining("mirror dr");
        }
        assertRefused(() -> site.create(topic));
    }

    private static void assertRefused(Runnable change) {
        assertThatThrownBy(change::run)
                .hasMessageContaining("mirror dr")
                .isInstanceOfSatisfying(TidemarkException.class, failure -> assertThat(failure.code())
                        .isEqualTo(ERROR_CODE_TOPIC_NOT_WRITABLE));
    }
}
