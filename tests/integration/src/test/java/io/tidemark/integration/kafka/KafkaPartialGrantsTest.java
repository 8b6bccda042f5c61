// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which error a caller gets that has ACLs only for the names that start with "own". */
@Tag("ci")
class KafkaPartialGrantsTest {
    private static final String OVERLONG = "x".repeat(2_000);

    private static EmbeddedCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = EmbeddedCluster.secure(
                1, Map.of("ssl.allow.plaintext.clients", "true", "authentication.required", "false"));
        try (Admin admin = Admin.create(cluster.security().kafkaSettings("admin"))) {
            admin.createTopics(List.of(new NewTopic("own-topic", 1, (short) 1)))
                    .all()
                    .get();
            admin.createAcls(List.of(
                            grant(ResourceType.TOPIC, AclOperation.DESCRIBE),
                            grant(ResourceType.GROUP, AclOperation.READ),
                            grant(ResourceType.TRANSACTIONAL_ID, AclOperation.WRITE)))
                    .all()
                    .get();
        }
        await().atMost(Duration.ofMinutes(2)).ignoreExceptions().until(() -> findCoordinator(0, "own") == Errors.NONE);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void deletingAMissingTopicReportsItAsUnknownOnlyIfItMayBeDescribed() throws IOException {
        assertThat(delete("own-missing")).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(delete("own-topic")).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
        assertThat(delete("other-missing")).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void aDenialOfDescribePreventsADeletionByName() throws Exception {
        var hidden = new ResourcePattern(ResourceType.TOPIC, "own-hidden", PatternType.PREFIXED);
        var delete = new AccessControlEntry("User:ANONYMOUS", "*", AclOperation.DELETE, AclPermissionType.ALLOW);
        var describe = new AccessControlEntry("User:ANONYMOUS", "*", AclOperation.DESCRIBE, AclPermissionType.DENY);
        try (Admin admin = Admin.create(cluster.security().kafkaSettings("admin"))) {
            admin.createTopics(List.of(new NewTopic("own-hidden", 1, (short) 1)))
                    .all()
                    .get();
            admin.createAcls(List.of(new AclBinding(hidden, delete), new AclBinding(hidden, describe)))
                    .all()
                    .get();

            assertThat(delete("own-hidden")).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
            assertThat(delete("own-hidden-missing")).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);

            admin.deleteAcls(List.of(new AclBinding(hidden, describe).toFilter()))
                    .all()
                    .get();
            assertThat(delete("own-hidden")).isEqualTo(Errors.NONE);
        }
    }

    @Test
    void aPermittedIdIsValidated() throws IOException {
        assertThat(findCoordinator(0, "own" + OVERLONG)).isEqualTo(Errors.INVALID_GROUP_ID);
        assertThat(findCoordinator(1, "own" + OVERLONG)).isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void aTransactionsGroupIsAuthorizedAndThenValidated() throws IOException {
        assertThat(addOffsets("other" + OVERLONG)).isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED);
        assertThat(addOffsets("own" + OVERLONG)).isEqualTo(Errors.INVALID_REQUEST);
    }

    private static AclBinding grant(ResourceType type, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(type, "own", PatternType.PREFIXED),
                new AccessControlEntry("User:ANONYMOUS", "*", operation, AclPermissionType.ALLOW));
    }

    private static Errors delete(String topic) throws IOException {
        var request =
                new DeleteTopicsRequestData().setTopicNames(List.of(topic)).setTimeoutMs(30_000);
        try (KafkaSocket socket = new KafkaSocket(cluster.kafkaBootstrap())) {
            return Errors.forCode(socket.call(5, request, new DeleteTopicsResponseData())
                    .responses()
                    .find(topic)
                    .errorCode());
        }
    }

    private static Errors findCoordinator(int keyType, String key) throws IOException {
        var request =
                new FindCoordinatorRequestData().setKeyType((byte) keyType).setKey(key);
        try (KafkaSocket socket = new KafkaSocket(cluster.kafkaBootstrap())) {
            return Errors.forCode(
                    socket.call(3, request, new FindCoordinatorResponseData()).errorCode());
        }
    }

    private static Errors addOffsets(String groupId) throws IOException {
        var request = new AddOffsetsToTxnRequestData().setTransactionalId("own").setGroupId(groupId);
        try (KafkaSocket socket = new KafkaSocket(cluster.kafkaBootstrap())) {
            return Errors.forCode(
                    socket.call(3, request, new AddOffsetsToTxnResponseData()).errorCode());
        }
    }
}
