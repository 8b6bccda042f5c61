// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.tidemark.metadata.command.AlterGroupConfigs;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ClusterImages;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.GroupConfigs;
import io.tidemark.v1.ChangeGroupConfigs;
import io.tidemark.v1.DeadLetterAuthor;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.GroupConfigRecord;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GroupConfigChangesTest {
    private static final String RESET = "share.auto.offset.reset";
    private static final String TOPIC = "errors.deadletterqueue.topic.name";

    private ClusterImage image = formatted(FeatureLevel.GROUP_CONFIGS);

    private static ClusterImage formatted(int level) {
        ClusterImage empty = ClusterImage.EMPTY;
        return new ClusterImage(
                0,
                "cluster",
                empty.brokers(),
                empty.topics(),
                empty.topicIds(),
                empty.clusterConfigs(),
                0,
                level,
                empty.tables());
    }

    private static ChangeGroupConfigs.Builder set(String groupId, String user, String name, String value) {
        return ChangeGroupConfigs.newBuilder()
                .setSet(GroupConfigRecord.newBuilder()
                        .setGroupId(groupId)
                        .setUser(user)
                        .addDeadLetterAuthors(DeadLetterAuthor.newBuilder().setUser(user))
                        .putConfigs(name, value));
    }

    private static ChangeGroupConfigs.Builder remove(String groupId, String name) {
        return ChangeGroupConfigs.newBuilder()
                .setSet(GroupConfigRecord.newBuilder().setGroupId(groupId))
                .addRemove(name);
    }

    private ErrorCode apply(ChangeGroupConfigs.Builder change) {
        Decision decision = ClusterController.decide(
                image, new AlterGroupConfigs(change.build()), new CommandContext(image.index() + 1, 0, 0, 0));
        if (decision.delta() != null) {
            image = ClusterImages.apply(image, decision.delta());
        }
        return decision.answer().error();
    }

    private GroupConfigRecord stored(String groupId) {
        return GroupConfigs.inForce(image, groupId, Map.of()).stored();
    }

    @Test
    void aGroupWithoutConfigsHasNoRow() {
        apply(set("workers", "", RESET, "earliest"));
        assertThat(stored("workers").getConfigsMap()).containsOnly(entry(RESET, "earliest"));

        apply(remove("workers", RESET));
        assertThat(image.rows(GroupConfigs.TABLE)).isEmpty();
    }

    @Test
    void anOlderClusterRefusesConfigs() {
        image = formatted(FeatureLevel.GROUP_CONFIGS - 1);
        assertThat(apply(set("workers", "", RESET, "earliest")))
                .isEqualTo(ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL);
    }

    @ParameterizedTest
    @CsvSource({
        "share.auto.offset.reset,none",
        "share.auto.offset.reset,by_duration:P",
        "share.auto.offset.reset,by_duration:-PT1H",
        "share.isolation.level,committed",
        "share.delivery.count.limit,1",
        "share.record.lock.duration.ms,30s",
        "errors.deadletterqueue.topic.name,__consumer_offsets",
        "retention.ms,1"
    })
    void anInvalidConfigChangesNothing(String name, String value) {
        assertThat(apply(set("workers", "", name, value))).isEqualTo(ErrorCode.ERROR_CODE_INVALID_CONFIG);
        assertThat(image.rows(GroupConfigs.TABLE)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PT0S", "P2D", "pt90m", "P1DT2H3M4.5S", "P999999999DT99999999999H"})
    void aResetDurationMeansWhatItDoesInKafka(String duration) {
        assertThat(GroupConfigs.resetDurationMs("by_duration:" + duration))
                .hasValue(Duration.parse(duration).toMillis());
    }

    @Test
    void deadLettersUseTheRightsOfWhoeverLastConfiguredThem() {
        apply(set("workers", "alice", TOPIC, "dlq.jobs"));
        apply(set("workers", "bob", RESET, "earliest"));
        assertThat(stored("workers").getDeadLetterAuthorsList())
                .extracting(DeadLetterAuthor::getUser)
                .containsExactly("alice");

        apply(set("workers", "bob", "errors.deadletterqueue.copy.record.enable", "true"));
        assertThat(stored("workers").getDeadLetterAuthorsList())
                .extracting(DeadLetterAuthor::getUser)
                .containsExactly("bob");
    }

    @Test
    void oneUserCannotFillTheTable() {
        String greedy = "greedy";
        ClusterDraft filled = new ClusterDraft(image, new CommandContext(image.index() + 1, 0, 0, 0));
        String ninth = "t".repeat(GroupConfigs.TABLE_BYTES_MAX / 9);
        for (int i = 0; i < 8; i++) {
            filled.put(GroupConfigs.TABLE, set("big" + i, greedy, TOPIC, ninth).getSet());
        }
        image = ClusterImages.apply(image, Objects.requireNonNull(filled.done().delta()));

        assertThat(apply(set("more", greedy, RESET, "earliest"))).isEqualTo(ErrorCode.ERROR_CODE_INVALID_CONFIG);
        assertThat(apply(set("workers", "bob", RESET, "earliest"))).isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
        assertThat(apply(remove("big0", TOPIC))).isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
        assertThat(apply(set("more", greedy, RESET, "earliest"))).isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
    }
}
