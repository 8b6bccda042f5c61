// SPDX-License-Identifier: Apache-2.0
package io.tidemark.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.GroupConsumer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("ci")
class GroupCloseTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @Test
    void closeCommitsWhenItCanAndGivesUpWhenTheClusterIsDown() {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1, Map.of("offsets.topic.num.partitions", "1"));
                Admin admin = Admin.create(cluster.clientConfig())) {
            admin.createTopic("orders", 1, 1, Map.of());
            GroupConsumer first = join(cluster);
            first.close(Duration.ofMinutes(1));
            assertThat(first.metrics()).containsEntry("commit-total", 1L).containsEntry("assigned-partitions", 0L);

            GroupConsumer second = join(cluster);
            assertThat(second.committed(List.of(ORDERS))).containsKey(ORDERS);
            cluster.kill(1);
            List<Boolean> failed = new ArrayList<>();
            second.commitAsync((offsets, failure) -> failed.add(failure != null));
            second.commitAsync((offsets, failure) -> failed.add(failure != null));
            second.close(Duration.ofMillis(50));

            assertThat(failed).containsExactly(true, true);
            assertThat(second.metrics()).containsEntry("commit-error-total", 3L);
        }
    }

    @Test
    void automaticCommitsDoNotQueueUpBehindASlowOne() {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1, Map.of("offsets.topic.num.partitions", "1"));
                Admin admin = Admin.create(cluster.clientConfig())) {
            admin.createTopic("orders", 1, 1, Map.of());
            GroupConsumer member = join(cluster, "0");
            cluster.kill(1);
            for (int poll = 0; poll < 50; poll++) {
                member.poll(Duration.ZERO);
            }
            member.close(Duration.ofMillis(50));

            // The commit that never finished, and that of the close.
            assertThat(member.metrics()).hasEntrySatisfying("commit-error-total", total -> assertThat(total.longValue())
                    .isLessThanOrEqualTo(2));
        }
    }

    private static GroupConsumer join(EmbeddedCluster cluster) {
        return join(cluster, "3600000");
    }

    private static GroupConsumer join(EmbeddedCluster cluster, String commitIntervalMs) {
        GroupConsumer member = GroupConsumer.create(cluster.clientConfig()
                .with("group.id", "readers")
                .with("auto.commit.interval.ms", commitIntervalMs)
                .with("default.api.timeout.ms", "3600000"));
        member.subscribe(List.of("orders"));
        while (member.assignment().isEmpty()) {
            member.poll(Duration.ofMillis(50));
        }
        member.position(ORDERS);
        return member;
    }
}
