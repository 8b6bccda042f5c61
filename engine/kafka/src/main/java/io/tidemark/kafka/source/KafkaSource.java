// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.kafka.api.KafkaIds;
import io.tidemark.mirror.source.InspectedSource;
import io.tidemark.mirror.source.Inventory;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceOffset;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.v1.Acl;
import io.tidemark.v1.ListGroupConfigsResponse;
import io.tidemark.v1.Quota;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.jspecify.annotations.Nullable;

/** Reads a Kafka cluster's metadata with its admin client. */
final class KafkaSource implements MirrorSource, InspectedSource {
    private final Map<String, Object> config;
    private final KafkaGroups groups = new KafkaGroups(this);
    private @Nullable Admin admin;
    private boolean closed;

    KafkaSource(Map<String, Object> config) {
        this.config = config;
    }

    @Override
    public String clusterId() {
        return get(admin().describeCluster().clusterId());
    }

    @Override
    public List<String> brokers() {
        return get(admin().describeCluster().nodes()).stream()
                .map(node -> new NodeAddress(node.host(), node.port()).toString())
                .sorted()
                .toList();
    }

    @Override
    public List<SourceTopic> topics() {
        // The client leaves out the topics that the brokers flag as internal.
        return DescribedTopics.read(() -> get(admin().listTopics().names()), this::describe).stream()
                .map(KafkaSource::topic)
                .toList();
    }

    private Map<String, Supplier<TopicDescription>> describe(List<String> names) {
        Map<String, Supplier<TopicDescription>> results = new TreeMap<>();
        admin().describeTopics(names).topicNameValues().forEach((name, result) -> results.put(name, () -> get(result)));
        return results;
    }

    private static SourceTopic topic(TopicDescription topic) {
        if (topic.topicId().equals(Uuid.ZERO_UUID)) {
            throw new SourceException(
                    "Kafka topic " + topic.name() + " has no id; mirroring needs Kafka 3.1 or later", null);
        }
        return new SourceTopic(
                topic.name(),
                KafkaIds.fromKafka(topic.topicId()),
                topic.partitions().size(),
                List.of());
    }

    @Override
    public Map<String, String> configs(String topic) {
        Map<String, String> configs = new TreeMap<>();
        get(admin().describeConfigs(List.of(new ConfigResource(ConfigResource.Type.TOPIC, topic)))
                        .all())
                .values()
                .stream()
                .flatMap(all -> all.entries().stream())
                .filter(entry -> entry.value() != null)
                .forEach(entry -> configs.put(entry.name(), entry.value()));
        return configs;
    }

    @Override
    public List<Long> endOffsets(SourceTopic topic) {
        Map<TopicPartition, OffsetSpec> wanted = new LinkedHashMap<>();
        IntStream.range(0, topic.partitions())
                .forEach(number -> wanted.put(new TopicPartition(topic.name(), number), OffsetSpec.latest()));
        var result = admin().listOffsets(wanted);
        return wanted.keySet().stream()
                .map(partition -> get(result.partitionResult(partition)).offset())
                .toList();
    }

    @Override
    public List<String> groups() {
        // Brokers before 4.0 cannot filter by group type.
        return groups.onListed(get(admin().listGroups().all()));
    }

    @Override
    public ListGroupConfigsResponse groupConfigs() {
        return groups.configs();
    }

    @Override
    public List<SourceOffset> groupOffsets(String groupId) {
        List<SourceOffset> offsets = new ArrayList<>();
        try {
            if (groups.isShareGroup(groupId)) {
                return groups.startOffsets(groupId);
            }
            get(admin().listConsumerGroupOffsets(groupId).partitionsToOffsetAndMetadata())
                    .forEach((partition, committed) -> {
                        if (committed != null) {
                            offsets.add(new SourceOffset(
                                    partition.topic(),
                                    partition.partition(),
                                    committed.offset(),
                                    committed.metadata()));
                        }
                    });
        } catch (SourceException failure) {
            if (!(failure.getCause() instanceof GroupIdNotFoundException)) {
                throw failure;
            }
        }
        return offsets;
    }

    @Override
    public List<Acl> acls() {
        return get(admin().describeAcls(AclBindingFilter.ANY).values()).stream()
                .map(acl -> Acl.newBuilder()
                        .setResourceTypeValue(acl.pattern().resourceType().code())
                        .setResourceName(acl.pattern().name())
                        .setPatternTypeValue(acl.pattern().patternType().code())
                        .setPrincipal(acl.entry().principal())
                        .setHost(acl.entry().host())
                        .setOperationValue(acl.entry().operation().code())
                        .setPermissionTypeValue(acl.entry().permissionType().code())
                        .build())
                .toList();
    }

    @Override
    public List<Quota> quotas() {
        return KafkaQuotas.of(
                get(admin().describeClientQuotas(ClientQuotaFilter.all()).entities()));
    }

    @Override
    public Inventory inventory() {
        return new KafkaInventory(this).read(groups);
    }

    Admin admin() {
        SourceTickets tickets = SourceTickets.in(config);
        String noTicket = tickets == null ? null : tickets.renew();
        if (noTicket != null) {
            // The client would only report a timeout.
            throw new SourceException(noTicket, null);
        }
        return client();
    }

    /** Created on first use, because the client fails if no host name resolves. */
    private synchronized Admin client() {
        if (closed) {
            throw new SourceException("the connection to Kafka is closed", null);
        }
        try {
            if (admin == null) {
                admin = LimitedAdmin.create(new AdminClientConfig(config));
            }
            return admin;
        } catch (KafkaException failure) {
            throw unavailable(failure);
        }
    }

    <T> T get(KafkaFuture<T> result) {
        try {
            return result.get();
        } catch (ExecutionException failure) {
            throw unavailable(failure);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw unavailable(interrupted);
        }
    }

    private SourceException unavailable(Exception failure) {
        Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
        return new SourceException(
                "cannot read the Kafka cluster at " + config.get("bootstrap.servers") + ": " + cause.getMessage()
                        + "; check that it runs and that this is a "
                        + config.getOrDefault("security.protocol", "PLAINTEXT")
                        + " listener, and the settings in mirror.credentials.dir",
                cause);
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (admin != null) {
            admin.close(Duration.ofMillis(100));
        }
    }
}
