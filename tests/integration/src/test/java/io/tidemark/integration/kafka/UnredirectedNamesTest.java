// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;
import static io.tidemark.v1.TopicState.TOPIC_STATE_WRITABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.admin.Admin;
import io.tidemark.integration.Polling;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A link that redirects no clients moves {@code orders} from east to west, and leaves the other topics. */
@Timeout(120)
@Tag("ci")
class UnredirectedNamesTest {
    private final EmbeddedCluster east = EmbeddedCluster.of(1, Map.of());
    private final EmbeddedCluster west = EmbeddedCluster.of(1, Map.of());
    private final Admin eastAdmin = Admin.create(east.clientConfig());
    private final Admin westAdmin = Admin.create(west.clientConfig());

    @BeforeEach
    void link() {
        List.of("orders", "audit").forEach(name -> create(eastAdmin, name));
        westAdmin
                .mirrors()
                .create(MirrorSpec.newBuilder()
                        .setName("dr")
                        .setSource(east.bootstrapServers())
                        .addTopics("orders")
                        .setSyncIntervalMs(200)
                        .build());
        eventually(() ->
                assertThat(westAdmin.mirrors().describe("dr").getTopicsList()).hasSize(1));
    }

    @AfterEach
    void stopSites() {
        eastAdmin.close();
        westAdmin.close();
        try (EmbeddedCluster first = east;
                EmbeddedCluster second = west) {
            assertThat(first.faults()).isEmpty();
            assertThat(second.faults()).isEmpty();
        }
    }

    @Test
    void neitherClusterTakesANameThatIsWritableOnTheOther() {
        westAdmin.createTopic("audit", 1, 1, Map.of("delete.grace.ms", "600000"));
        westAdmin.deleteTopic("audit");
        switchOver();
        create(westAdmin, "western");
        create(eastAdmin, "eastern");

        assertRefused(() -> create(westAdmin, "eastern"));
        assertRefused(() -> create(eastAdmin, "western"));
        assertRefused(() -> westAdmin.undeleteTopic("audit"));
        assertRefused(() -> westAdmin.renameTopic("western", "audit"));
        assertRefused(() -> eastAdmin.renameTopic("eastern", "western"));
        // The last step of a restore.
        setState(westAdmin, "western", TOPIC_STATE_READ_ONLY);
        assertRefused(() -> westAdmin.alterTopics(List.of(alteration(westAdmin, "western", TOPIC_STATE_WRITABLE)
                .setNewName("audit")
                .build())));

        for (int round = 0; round < 3; round++) {
            String name = "both-" + round;
            List<CompletableFuture<Boolean>> created = Stream.of(eastAdmin, westAdmin)
                    .map(admin -> CompletableFuture.runAsync(
                                    () -> create(admin, name), task -> new Thread(task).start())
                            .handle((done, refusal) -> refusal == null))
                    .toList();
            assertThat(created.stream().map(CompletableFuture::join)).containsExactlyInAnyOrder(true, false);
        }

        setState(eastAdmin, "audit", TOPIC_STATE_READ_ONLY);
        create(westAdmin, "audit");
        eventually(() -> assertThat(doubled(westAdmin)).isEmpty());
        setState(eastAdmin, "audit", TOPIC_STATE_WRITABLE);
        eventually(() -> assertThat(doubled(westAdmin)).containsExactly("audit"));
        eventually(() -> assertThat(doubled(eastAdmin)).containsExactly("audit"));
    }

    @Test
    void aLostSitesNamesCanBeTakenAndAreReportedWhenItReturns() {
        switchOver();
        east.stop(1);
        assertRefused(() -> create(westAdmin, "audit"));
        create(westAdmin, "spare");
        westAdmin.renameTopic("spare", "audit");

        east.start(1);
        eventually(() -> assertThat(doubled(eastAdmin)).containsExactly("audit"));
        assertThat(doubled(westAdmin)).containsExactly("audit");
        setState(eastAdmin, "audit", TOPIC_STATE_READ_ONLY);
        eventually(() -> assertThat(doubled(westAdmin)).isEmpty());
    }

    @Test
    void aNameIsFreeAsSoonAsASiteThatWasSilentHasDeletedItsTopic() {
        switchOver();
        east.stop(1);
        assertRefused(() -> create(westAdmin, "audit"));

        east.start(1);
        eventually(() -> eastAdmin.deleteTopic("audit"));
        create(westAdmin, "audit");
        assertThat(westAdmin.describeTopics(List.of("audit"))).hasSize(1);
    }

    @Test
    void theRefusalOfANameThatWasJustTakenSaysWhenItEnds() {
        switchOver();
        create(westAdmin, "brief");
        westAdmin.deleteTopic("brief");

        assertThatThrownBy(() -> create(eastAdmin, "brief")).hasMessageContaining("retry in 30 s");
    }

    @Test
    void afterAFailoverTheTopicsOfALostSiteCanBeCreated() {
        east.stop(1);
        westAdmin.mirrors().failover("dr");
        create(westAdmin, "audit");
        east.start(1);
        eventually(() -> assertThat(westAdmin.mirrors().describe("dr").getLink().getSourceFenced())
                .isTrue());
        assertThat(doubled(westAdmin)).containsExactly("audit");
    }

    private static List<String> doubled(Admin admin) {
        return admin.mirrors().describe("dr").getFindingsList().stream()
                .filter(warning -> warning.getCode().equals("TOPICS_WRITABLE_TWICE"))
                .flatMap(warning -> warning.getSubjectsList().stream())
                .toList();
    }

    private void switchOver() {
        eventually(() -> westAdmin.mirrors().switchover("dr"));
        westAdmin.mirrors().awaitSwitch("dr", Duration.ofSeconds(30));
    }

    private static void assertRefused(ThrowingCallable taking) {
        assertThatThrownBy(taking).hasMessageContainingAll("has not moved it", "topic set-state", "is lost");
    }

    private static void create(Admin admin, String name) {
        admin.createTopic(name, 1, 1, Map.of());
    }

    private static void setState(Admin admin, String name, TopicState state) {
        admin.alterTopics(List.of(alteration(admin, name, state).build()));
    }

    private static TopicAlteration.Builder alteration(Admin admin, String name, TopicState state) {
        return TopicAlteration.newBuilder()
                .setTopicId(admin.describeTopics(List.of(name)).get(0).getTopicId())
                .setState(state);
    }

    private static void eventually(ThrowingRunnable assertions) {
        Polling.await()
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(RuntimeException.class)
                .untilAsserted(assertions);
    }
}
