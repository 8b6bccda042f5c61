// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;
import static io.tidemark.v1.TopicState.TOPIC_STATE_RESTORING;
import static io.tidemark.v1.TopicState.TOPIC_STATE_WRITABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.mirror.source.UnlistedStates;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiscardedCopiesTest {
    private final MetadataSite east = new MetadataSite("east");
    private final MetadataSite west = new MetadataSite("west");

    /** Every topic id of the site begins with zeros. */
    private final String replaced = "orders.replaced-00000000";

    @Test
    void aNameAloneDiscardsNoTopic() {
        for (String name : List.of(replaced, "own.replaced-12345678", "own.diverged.1")) {
            east.create(name, TopicStatus.getDefaultInstance());
            assertThat(UnlistedStates.contain(east.topic(name))).isFalse();
            east.setState(name, TOPIC_STATE_READ_ONLY);
            assertThat(UnlistedStates.contain(east.topic(name))).isEqualTo(name.equals(replaced));
        }
    }

    @Test
    void aTopicIsDiscardedUntilItsRestoreHasFinished() {
        east.create(
                "orders",
                TopicStatus.newBuilder()
                        .setState(TOPIC_STATE_RESTORING)
                        .setOwner("restore:1")
                        .build());
        assertThat(UnlistedStates.contain(east.topic("orders"))).isTrue();
        east.setState("orders", TOPIC_STATE_WRITABLE);
        assertThat(UnlistedStates.contain(east.topic("orders"))).isFalse();
    }

    @Test
    void anEarlierCopyOfAReplacedTopicLeavesTheLinkAndIsNotPromoted() {
        east.create(replaced, TopicStatus.getDefaultInstance());
        west.linkTo(east, "");
        west.follow(east);

        west.apply(Links.change(west.link())
                .addAllTopics(TopicSync.of(west.image, west.link(), List.of()).discardedCopies(west.image)));

        assertThat(TopicSync.of(west.image, west.link(), List.of()).problems()).isEmpty();
        west.start(MIRROR_SWITCH_FAILOVER);
        assertThat(west.topic(replaced).state()).isEqualTo(TOPIC_STATE_READ_ONLY);
        assertThat(UnlistedStates.contain(west.topic(replaced))).isTrue();
    }
}
