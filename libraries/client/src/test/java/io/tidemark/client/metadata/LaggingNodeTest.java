// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.fake.FakeCluster;
import io.tidemark.v1.DescribeTopicsResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.LeaderHint;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node whose metadata lags still describes the topic that had a name before. */
@Timeout(60)
class LaggingNodeTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicDescription.Builder ABSENT =
            TopicDescription.newBuilder().setError(ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION);

    private final FakeCluster cluster = new FakeCluster(1);
    private final Connections connections = Connections.of(cluster.config());
    private final ClusterMetadata metadata = new ClusterMetadata(cluster.config(), connections);
    private long round;

    @AfterEach
    void close() {
        metadata.close();
        connections.close();
        cluster.close();
    }

    @Test
    void theClientDoesNotReturnToTheOldIdUnlessThatTopicIsUndeleted() {
        describe(10, withId("old"));
        describe(20, withId("new"));

        describe(19, withId("old"));
        assertThat(id()).isEqualTo("new");

        describe(30, withId("old"));
        assertThat(id()).isEqualTo("old");
    }

    @Test
    void aForgottenTopicIsNotReplacedByItsPredecessor() {
        describe(20, withId("new"));
        metadata.forget("orders");

        describe(10, withId("old"));
        assertThat(metadata.view().topic("orders")).isNull();

        describe(15, withId("new"));
        assertThat(id()).isEqualTo("new");
    }

    @Test
    void aDeletedTopicIsGoneAlthoughALaggingNodeDescribesIt() {
        describe(10, withId("old"));

        await().until(() -> {
            describe(20, ABSENT);
            describe(10, withId("old"));
            return metadata.isGone("orders");
        });

        assertThat(metadata.view().topic("orders")).isNull();
    }

    @Test
    void aNodeThatHasNotSeenTheCreationCannotDeclareTheTopicGone() {
        describe(20, withId("new"));

        await().until(() -> {
            describe(10, ABSENT);
            metadata.onTopics(response(10, ABSENT.clone().setName("other")), round);
            return metadata.isGone("other");
        });

        assertThat(id()).isEqualTo("new");
    }

    @Test
    void aLowerIndexWinsOnlyUncontestedAndNeverForTheReplacedId() {
        TopicIdentities identities = new TopicIdentities();
        ByteString replaced = ByteString.copyFromUtf8("replaced");
        ByteString current = ByteString.copyFromUtf8("current");
        ByteString reformatted = ByteString.copyFromUtf8("reformatted");
        identities.accepts("orders", replaced, 10, 0);
        long nowMs = 0;
        for (int query = 0; query < 20; query++, nowMs += TopicIdentities.CONTESTED_MS) {
            assertThat(identities.accepts("orders", current, 20, nowMs)).isTrue();
            assertThat(identities.accepts("orders", reformatted, 5, nowMs)).isFalse();
        }
        for (int query = 0; query < 20; query++, nowMs += TopicIdentities.CONTESTED_MS) {
            assertThat(identities.accepts("orders", replaced, 10, nowMs)).isFalse();
        }

        for (int answer = 2; answer < TopicIdentities.CONTESTED_ANSWERS; answer++) {
            assertThat(identities.accepts("orders", reformatted, 5, nowMs)).isFalse();
        }
        assertThat(identities.accepts("orders", reformatted, 5, nowMs)).isTrue();
    }

    @Test
    void theOldTopicsLeaderEpochDoesNotOutrankTheNewOnes() {
        describe(20, withId("new"));
        LeaderHint.Builder hint = LeaderHint.newBuilder().setLeaderId(2);

        metadata.onHint(
                ORDERS,
                hint.setLeaderEpoch(7)
                        .setTopicId(ByteString.copyFromUtf8("old"))
                        .build());
        metadata.onHint(
                ORDERS,
                hint.setLeaderEpoch(1)
                        .setTopicId(ByteString.copyFromUtf8("new"))
                        .build());

        assertThat(Objects.requireNonNull(metadata.view().leader(ORDERS)).leaderEpoch())
                .isOne();
    }

    private void describe(long index, TopicDescription.Builder topic) {
        metadata.onTopics(response(index, topic.clone().setName("orders")), ++round);
    }

    private static DescribeTopicsResponse response(long index, TopicDescription.Builder topic) {
        return DescribeTopicsResponse.newBuilder()
                .setMetadataIndex(index)
                .addTopics(topic)
                .build();
    }

    private static TopicDescription.Builder withId(String id) {
        return TopicDescription.newBuilder()
                .setTopicId(ByteString.copyFromUtf8(id))
                .addPartitions(PartitionRecord.newBuilder().setLeader(1));
    }

    private String id() {
        return Objects.requireNonNull(metadata.view().topic("orders")).topicId().toStringUtf8();
    }
}
