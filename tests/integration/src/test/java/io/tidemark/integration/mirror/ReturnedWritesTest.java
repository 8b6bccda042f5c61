// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.integration.mirror.LinkSite.eventually;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.v1.AlterMirrorRequest;
import io.tidemark.v1.MirrorNameFence;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator brings the writes back to an old source, while the link that took them from it still exists. */
@Tag("full")
@Timeout(180)
class ReturnedWritesTest {
    private static final int FENCES_MAX = 64;

    private final LinkSite east = new LinkSite(1);
    private final LinkSite west = new LinkSite(1);

    @BeforeEach
    void link() {
        east.create("orders", "a");
        west.mirrors.create(east.spec("dr").clearTopics().build());
        west.awaitRecords("orders", "a");
    }

    @AfterEach
    void stop() {
        try (east) {
            west.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anotherLinkMakesTheOldSourceFullyWritable(boolean storesNameFence) {
        if (!storesNameFence) {
            useUpNameFences();
        }
        failOver();
        moveBack("orders", "a");

        eventually(() -> east.admin.createTopic("fresh", 1, 1, Map.of()));
        try (RetryingProducer orders = new RetryingProducer(east, "orders")) {
            // Enough writes for many synchronizations of the first link.
            eventually(() -> assertThat(orders.acknowledged).hasSizeGreaterThan(50));
        }
        east.write("fresh", "b");
        west.awaitRecords("fresh", "b");
        west.assertRefusesWrites("orders");
    }

    @Test
    void theNamesStayFencedWhileSomeWritesHaveNotReturned() {
        east.create("carts", "a");
        west.awaitRecords("carts", "a");
        failOver();
        moveBack("orders", "a");
        try (RetryingProducer orders = new RetryingProducer(east, "orders")) {
            eventually(() -> assertThat(orders.acknowledged).hasSizeGreaterThan(50));
        }

        assertThat(east.topic("carts").getStatus().getState()).isEqualTo(TOPIC_STATE_READ_ONLY);
        east.admin.deleteTopic("carts");
        assertThatThrownBy(() -> east.create("carts")).hasMessageContaining("mirror dr");
    }

    private void failOver() {
        west.mirrors.failover("dr");
        eventually(() -> assertThat(west.mirrors.describe("dr").getLink().getSourceFenced())
                .isTrue());
    }

    private void moveBack(String topic, String... values) {
        east.admin.deleteTopic(topic);
        east.mirrors.create(west.spec("back")
                .clearTopics()
                .addAllTopics(List.of(topic, "fr.*"))
                .build());
        east.awaitRecords(topic, values);
        eventually(() -> east.mirrors.switchover("back"));
    }

    /** The source then refuses the link's fence on names, like one of an earlier release. */
    private void useUpNameFences() {
        for (int number = 0; number < FENCES_MAX; number++) {
            east.mirrors.alter(AlterMirrorRequest.newBuilder()
                    .setName("other")
                    .setNameFence(MirrorNameFence.newBuilder()
                            .setClusterId("cluster-" + number)
                            .setLink("other")
                            .setCreatedVersion(1)
                            .setVersion(1)
                            .setActive(true)
                            .addTopics("unused"))
                    .build());
        }
    }
}
