// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.integration.Polling;
import io.tidemark.testkit.ClusterSecurity;
import io.tidemark.testkit.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("full")
@Timeout(120)
class ShareAccessTest {
    private static EmbeddedCluster cluster;
    private static Admin admin;

    @BeforeAll
    static void startCluster() {
        cluster = EmbeddedCluster.secure(1, Map.of("offsets.topic.num.partitions", "1"));
        admin = Admin.create(as(ClusterSecurity.ADMIN));
    }

    @AfterAll
    static void stopCluster() {
        admin.close();
        cluster.close();
        assertThat(cluster.faults()).isEmpty();
    }

    private static Map<String, Object> as(String user) {
        return cluster.security().kafkaSettings(user);
    }

    private static void allow(String user, AclOperation operation, ResourceType type, String name) throws Exception {
        admin.createAcls(List.of(new AclBinding(
                        new ResourcePattern(type, name, PatternType.LITERAL),
                        new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW))))
                .all()
                .get();
    }

    private static void write(String topic, int from, int to) throws Exception {
        try (var producer = DataClients.producer(cluster.kafkaBootstrap(), as(ClusterSecurity.ADMIN))) {
            ShareClients.write(producer, topic, from, to);
        }
    }

    @Test
    void aMemberMustReadTheGroupAndTheTopicAndIsChargedForWhatItGets() throws Exception {
        ShareClients.create(admin, new NewTopic("jobs", 1, (short) 1));
        ShareClients.configure(admin, "workers");
        write("jobs", 0, 400);
        allow("alice", AclOperation.DESCRIBE, ResourceType.TOPIC, "jobs");
        allow("alice", AclOperation.READ, ResourceType.GROUP, "workers");
        try (var consumer = ShareClients.consumer(as("alice"), "workers", "jobs", Map.of())) {
            assertThatThrownBy(() -> ShareClients.poll(consumer)).isInstanceOf(TopicAuthorizationException.class);
        }
        allow("alice", AclOperation.READ, ResourceType.TOPIC, "jobs");
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "alice")),
                        List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", 2_048.0)))))
                .all()
                .get();
        try (var consumer = ShareClients.consumer(as("alice"), "workers", "jobs", Map.of())) {
            assertThat(ShareClients.poll(consumer).get(0).deliveryCount()).contains((short) 1);
            Polling.await().until(() -> {
                consumer.poll(Duration.ofMillis(100));
                return consumer.metrics().entrySet().stream()
                        .anyMatch(metric -> metric.getKey().name().equals("fetch-throttle-time-max")
                                && (double) metric.getValue().metricValue() > 0);
            });
        }
    }

    @Test
    void deadLettersUseUpTheProduceQuotaOfTheUserWhoConfiguredThem() throws Exception {
        ShareClients.create(admin, new NewTopic("bulk", 1, (short) 1));
        ShareClients.create(admin, ShareClients.forDeadLetters(new NewTopic("dlq.bulk", 1, (short) 1)));
        allow("bob", AclOperation.ALTER_CONFIGS, ResourceType.GROUP, "rejecters");
        allow("bob", AclOperation.WRITE, ResourceType.TOPIC, "dlq.bulk");
        try (Admin bob = Admin.create(as("bob"))) {
            ShareClients.configure(bob, "rejecters", "errors.deadletterqueue.topic.name", "dlq.bulk");
        }
        write("bulk", 0, 400);
        limitBob(16.0);
        Map<String, Object> explicit = Map.of("share.acknowledgement.mode", "explicit");
        try (var consumer = ShareClients.consumer(as(ClusterSecurity.ADMIN), "rejecters", "bulk", explicit);
                var letters = DataClients.consumer(cluster.kafkaBootstrap(), "dlq.bulk", as(ClusterSecurity.ADMIN));
                GroupAdmin groups = GroupAdmin.create(cluster.clientConfig())) {
            for (int rejected = 0; rejected < 400; consumer.commitSync()) {
                for (var record : ShareClients.poll(consumer)) {
                    consumer.acknowledge(record, AcknowledgeType.REJECT);
                    rejected++;
                }
            }
            Polling.await().untilAsserted(() -> assertThat(groups.describeSharePartitions("rejecters"))
                    .anyMatch(
                            each -> each.getDeadLetterProblem().contains("quota") && each.getPendingDeadLetters() > 0));

            limitBob(null);
            assertThat(DataClients.values(letters, 400)).hasSize(400);
        }
    }

    private static void limitBob(@Nullable Double bytesPerSecond) throws Exception {
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "bob")),
                        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", bytesPerSecond)))))
                .all()
                .get();
    }

    @Test
    void deadLettersNeedTheRightsOfTheUserWhoConfiguredThem() throws Exception {
        ShareClients.create(admin, new NewTopic("secret", 1, (short) 1));
        ShareClients.create(admin, ShareClients.forDeadLetters(new NewTopic("dlq.bob", 1, (short) 1)));
        allow("bob", AclOperation.ALTER_CONFIGS, ResourceType.GROUP, "readers");
        allow("bob", AclOperation.WRITE, ResourceType.TOPIC, "dlq.bob");
        try (Admin bob = Admin.create(as("bob"))) {
            ShareClients.configure(
                    bob,
                    "readers",
                    "errors.deadletterqueue.topic.name",
                    "dlq.bob",
                    "errors.deadletterqueue.copy.record.enable",
                    "true");
        }
        Map<String, Object> explicit = Map.of("share.acknowledgement.mode", "explicit");
        try (var consumer = ShareClients.consumer(as(ClusterSecurity.ADMIN), "readers", "secret", explicit);
                var letters = DataClients.consumer(cluster.kafkaBootstrap(), "dlq.bob", as(ClusterSecurity.ADMIN));
                GroupAdmin groups = GroupAdmin.create(cluster.clientConfig())) {
            write("secret", 0, 1);
            consumer.acknowledge(ShareClients.poll(consumer).get(0), AcknowledgeType.REJECT);
            assertThat(consumer.commitSync().values()).allMatch(Optional::isEmpty);
            Polling.await().untilAsserted(() -> assertThat(groups.describeSharePartitions("readers"))
                    .anyMatch(
                            each -> each.getDeadLetterProblem().contains("bob") && each.getPendingDeadLetters() == 1));
            assertThat(groups.describeDeadLetterProblems("readers"))
                    .singleElement()
                    .matches(problem -> problem.getMessage().contains("\"secret\""));

            allow("bob", AclOperation.READ, ResourceType.TOPIC, "secret");
            assertThat(DataClients.values(letters, 1)).containsExactly("v0");
        }
    }
}
