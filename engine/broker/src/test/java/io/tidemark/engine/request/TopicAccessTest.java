// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.runtime.coordinator.TransactionTopic;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.RecoveryState;
import io.tidemark.metadata.image.TableChanges;
import io.tidemark.metadata.image.Tables;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.recovery.RecoveredImage;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.TierIdentity;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class TopicAccessTest {
    private static final UUID DELETED = new UUID(1, 1);
    private static final UUID PRESENT = new UUID(2, 2);

    private final TopicAccess topics = new TopicAccess(TopicAccessTest::image, Authorizer.ALLOW_ALL);

    private static ClusterImage image() {
        return image("orders");
    }

    private static ClusterImage image(String name) {
        PartitionImage partition = new PartitionImage(
                List.of(1),
                List.of(),
                List.of(),
                List.of(1),
                List.of(),
                List.of(),
                1,
                0,
                0,
                1,
                RecoveryState.RECOVERED,
                -1,
                PartitionImage.NO_THROTTLE,
                List.of(),
                1,
                Collections.emptySortedMap());
        TopicImage topic = new TopicImage(PRESENT, name, List.of(partition), new TreeMap<>());
        return new ClusterImage(
                1,
                "test",
                TreePMap.empty(),
                TreePMap.singleton(PRESENT, topic),
                TreePMap.singleton(name, PRESENT),
                TreePMap.empty(),
                0,
                FeatureLevel.LATEST,
                Tables.EMPTY);
    }

    @Test
    void noUserChangesTheTransactionTopic() {
        PartitionRef state = new PartitionRef(TransactionTopic.NAME, ByteString.EMPTY, 0);
        var internal = new TopicAccess(() -> image(state.topic()), Authorizer.ALLOW_ALL);

        for (Permission change : List.of(Permission.TOPIC_WRITE, Permission.TOPIC_DELETE)) {
            assertThat(internal.resolve(RequestContext.LOCAL, change, state).key())
                    .isNull();
        }
    }

    private TopicAccess.Resolved resolve(String name, ByteString id, int partition) {
        return topics.resolve(RequestContext.LOCAL, Permission.TOPIC_READ, new PartitionRef(name, id, partition));
    }

    private ErrorCode errorOf(String name, ByteString id, int partition) {
        return resolve(name, id, partition).error();
    }

    @Test
    void findsAPartitionByItsTopicsNameOrIdOrBoth() {
        PartitionKey key = new PartitionKey(PRESENT, 0);

        assertThat(resolve("orders", ByteString.EMPTY, 0).key()).isEqualTo(key);
        assertThat(resolve("", WireIds.toWire(PRESENT), 0).key()).isEqualTo(key);
        assertThat(resolve("orders", WireIds.toWire(PRESENT), 0).key()).isEqualTo(key);
    }

    @Test
    void whatWasMeantForADeletedTopicDoesNotReachTheOneThatHasItsNameNow() {
        assertThat(errorOf("orders", WireIds.toWire(DELETED), 0)).isEqualTo(ErrorCode.ERROR_CODE_INCONSISTENT_TOPIC_ID);
        assertThat(errorOf("", WireIds.toWire(DELETED), 0)).isEqualTo(ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void whatDoesNotExistIsUnknown() {
        assertThat(errorOf("payments", ByteString.EMPTY, 0)).isEqualTo(ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(errorOf("orders", ByteString.EMPTY, 1)).isEqualTo(ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(errorOf("orders", ByteString.EMPTY, -1)).isEqualTo(ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void anIdOfAnotherLengthIsNoId() {
        assertThat(errorOf("orders", ByteString.copyFrom(new byte[] {1}), 0))
                .isEqualTo(ErrorCode.ERROR_CODE_INVALID_REQUEST);
    }

    @Test
    void aCallerWithoutPermissionLearnsNeitherExistenceNorName() {
        TopicAccess closed = new TopicAccess(TopicAccessTest::image, (context, permission, resource) -> false);
        Function<PartitionRef, TopicAccess.Resolved> read =
                wanted -> closed.resolve(RequestContext.LOCAL, Permission.TOPIC_READ, wanted);

        for (String name : List.of("orders", "payments")) {
            assertThat(read.apply(new PartitionRef(name, ByteString.EMPTY, 0)).error())
                    .isEqualTo(ErrorCode.ERROR_CODE_NOT_AUTHORIZED);
        }
        TopicAccess.Resolved byId = read.apply(new PartitionRef("", WireIds.toWire(PRESENT), 0));
        assertThat(byId.error()).isEqualTo(ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(byId.message()).doesNotContain("orders");
    }

    @Test
    void aQuorumRecoveryMayHaveLostTheTieringOfAnyPartitionIfTheClusterHasAStore() {
        ClusterImage plain = image();
        ClusterImage withStore = new ClusterImage(
                1,
                "test",
                plain.brokers(),
                plain.topics(),
                plain.topicIds(),
                plain.clusterConfigs(),
                0,
                FeatureLevel.LATEST,
                plain.tables()
                        .apply(TableChanges.NONE.put(
                                Tiers.IDENTITY,
                                TierIdentity.newBuilder().setTierId("t").build())));
        ClusterImage recovered = RecoveredImage.of(withStore, List.of()).image();

        assertThat(mayBeDropped(recovered, 5)).isTrue();
        assertThat(mayBeDropped(recovered, 0)).isFalse();
        assertThat(mayBeDropped(withStore, 5)).isFalse();
        assertThat(mayBeDropped(RecoveredImage.of(plain, List.of()).image(), 5)).isFalse();
    }

    private static boolean mayBeDropped(ClusterImage image, long startOffset) {
        return new TopicAccess(() -> image, Authorizer.ALLOW_ALL)
                .mayBeDropped(new PartitionKey(PRESENT, 0), startOffset);
    }
}
