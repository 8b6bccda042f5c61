// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.TopicAlteration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The cleanup hold follows a topic to its mirror and through every switch. */
@Timeout(180)
@Tag("ci")
class HoldTest {
    @Test
    void aHoldAndItsReleaseFollowTheTopic() {
        try (LinkSite east = new LinkSite(1);
                LinkSite west = new LinkSite(1)) {
            List.of("dr-held", "dr-later", "dr-local").forEach(topic -> east.create(topic, "a"));
            hold(east, "dr-held", true);
            west.mirrors.create(east.spec("dr").build());
            List.of("dr-held", "dr-later", "dr-local").forEach(topic -> west.awaitRecords(topic, "a"));
            assertThat(isHeld(west, "dr-held")).isTrue();

            hold(west, "dr-local", true);
            hold(east, "dr-later", true);
            west.mirrors.switchover("dr");
            assertThat(List.of("dr-held", "dr-later", "dr-local")).allMatch(topic -> isHeld(west, topic));

            hold(west, "dr-later", false);
            LinkSite.eventually(() -> assertThat(isHeld(east, "dr-later")).isFalse());
            east.mirrors.failover("dr");
            assertThat(isHeld(east, "dr-held")).isTrue();

            east.mirrors.failback("dr");
            west.awaitRecords("dr-held", "a");
            west.awaitRecords("dr-later", "a");
            assertThat(isHeld(west, "dr-held")).isTrue();
            assertThat(isHeld(west, "dr-later")).isFalse();
            hold(east, "dr-held", false);
            LinkSite.eventually(() -> assertThat(isHeld(west, "dr-held")).isFalse());
        }
    }

    private static void hold(LinkSite site, String topic, boolean held) {
        site.admin.alterTopics(List.of(TopicAlteration.newBuilder()
                .setTopicId(site.topic(topic).getTopicId())
                .setCleanupHeld(held)
                .build()));
    }

    private static boolean isHeld(LinkSite site, String topic) {
        return site.topic(topic).getStatus().getCleanupHeld();
    }
}
