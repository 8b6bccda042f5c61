// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.TopicAccess;
import io.tidemark.engine.runtime.coordinator.TransactionTopic;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.control.Durability;
import io.tidemark.metadata.control.KafkaTopicConfigs;
import io.tidemark.metadata.control.ReplicationThrottles;
import io.tidemark.metadata.control.StoredLimits;
import io.tidemark.metadata.control.TierObstacles;
import io.tidemark.metadata.control.TopicConfigKey;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.AlterConfigsRequest;
import io.tidemark.v1.AlterConfigsResponse;
import io.tidemark.v1.ConfigEntry;
import io.tidemark.v1.ConfigSource;
import io.tidemark.v1.DescribeConfigsRequest;
import io.tidemark.v1.DescribeConfigsResponse;
import io.tidemark.v1.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads and changes topic configs; an empty topic name means the cluster defaults. See {@link AdminRequests}. */
public final class ConfigRequests {
    private final AdminBackend backend;
    private final Authorizer authorizer;

    ConfigRequests(AdminBackend backend) {
        this.backend = backend;
        this.authorizer = backend.authorizer();
    }

    /** Returns the value in force on this broker, and its source, for every config. Kafka's own are listed if they are set. */
    public DescribeConfigsResponse describeConfigs(RequestContext context, DescribeConfigsRequest request) {
        String name = request.getTopic();
        authorize(context, name, Permission.TOPIC_DESCRIBE_CONFIGS, Permission.CLUSTER_DESCRIBE_CONFIGS);
        ClusterImage image = backend.metadata().image();
        TopicAccess.requireUnmoved(context, image, Stream.of(name));
        TopicImage topic = image.topic(name);
        DescribeConfigsResponse.Builder response = DescribeConfigsResponse.newBuilder();
        if (topic == null && !name.isEmpty()) {
            return response.setError(ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION)
                    .setErrorMessage("no topic \"" + name + "\"")
                    .build();
        }
        Map<String, String> overrides = topic == null ? null : topic.configs();
        SortedMap<String, ConfigEntry> entries = new TreeMap<>();
        TopicConfigs.keys()
                .forEach(key -> entries.put(key.name(), levels(key, overrides).get(0)));
        for (TopicConfigKey<?> key : KafkaTopicConfigs.keys()) {
            ConfigEntry inForce = levels(key, overrides).get(0);
            if (inForce.getSource() != ConfigSource.CONFIG_SOURCE_DEFAULT) {
                entries.put(key.name(), inForce);
            }
        }
        String primary = Sites.primary(image);
        if (topic == null && primary != null && request.getIncludePrimaryRack()) {
            entries.put(
                    Sites.PRIMARY_RACK,
                    ConfigEntry.newBuilder()
                            .setName(Sites.PRIMARY_RACK)
                            .setDocumentation(Sites.DOCUMENTATION)
                            .setValue(primary)
                            .setSource(ConfigSource.CONFIG_SOURCE_CLUSTER)
                            .build());
        }
        response.addAllEntries(entries.values());
        if (topic == null) {
            new TreeMap<>(image.clusterConfigs()).forEach((limit, value) -> {
                if (StoredLimits.isLimit(limit)) {
                    response.addConnectionLimitsBuilder()
                            .setName(limit)
                            .setValue(value)
                            .setSource(ConfigSource.CONFIG_SOURCE_CLUSTER);
                }
            });
        }
        return response.build();
    }

    /**
     * A config's value at each level that sets it, starting with the one in force. The caller authorizes the access.
     *
     * @param overrides the configs of a topic; null for the defaults of new topics
     */
    public List<ConfigEntry> levels(TopicConfigKey<?> key, @Nullable Map<String, String> overrides) {
        List<ConfigEntry> levels = new ArrayList<>();
        addLevel(levels, key, overrides == null ? null : overrides.get(key.name()), ConfigSource.CONFIG_SOURCE_TOPIC);
        addLevel(
                levels,
                key,
                backend.metadata().image().clusterConfigs().get(key.name()),
                ConfigSource.CONFIG_SOURCE_CLUSTER);
        // The node's min.insync.replicas is copied into new topics and has no effect on existing ones.
        if (overrides == null || !key.equals(TopicConfigs.MIN_IN_SYNC_REPLICAS)) {
            addLevel(levels, key, backend.nodeConfigs().get(key.name()), ConfigSource.CONFIG_SOURCE_NODE);
        }
        int featureLevel = backend.metadata().image().featureLevel();
        addLevel(levels, key, TopicConfigs.defaultText(key, featureLevel), ConfigSource.CONFIG_SOURCE_DEFAULT);
        if (key.equals(TopicConfigs.DURABILITY)) {
            addImpliedDurability(levels, overrides == null ? Map.of() : overrides);
        }
        return levels;
    }

    private void addImpliedDurability(List<ConfigEntry> levels, Map<String, String> overrides) {
        boolean isFlushed =
                TopicConfigs.of(overrides, backend.metadata().image()).durability() == Durability.FLUSHED;
        if (isFlushed && !levels.get(0).getValue().equals("flushed")) {
            ConfigSource source = overrides.containsKey("flush.messages")
                    ? ConfigSource.CONFIG_SOURCE_TOPIC
                    : ConfigSource.CONFIG_SOURCE_CLUSTER;
            levels.add(
                    0,
                    levels.get(0).toBuilder()
                            .setValue("flushed")
                            .setSource(source)
                            .build());
        }
    }

    private static void addLevel(
            List<ConfigEntry> levels, TopicConfigKey<?> key, @Nullable String value, ConfigSource source) {
        if (value != null) {
            levels.add(ConfigEntry.newBuilder()
                    .setName(key.name())
                    .setDocumentation(key.documentation())
                    .setValue(value)
                    .setSource(source)
                    .build());
        }
    }

    /** Sets and removes configs atomically. Values are stored in canonical form. */
    public CompletionStage<AlterConfigsResponse> alterConfigs(RequestContext context, AlterConfigsRequest request) {
        return alterConfigs(context, request, false);
    }

    /** Sets and removes configs, or only validates the request. */
    public CompletionStage<AlterConfigsResponse> alterConfigs(
            RequestContext context, AlterConfigsRequest request, boolean validateOnly) {
        return alterConfigs(context, request, validateOnly, this::nativeValues);
    }

    /** As {@link #alterConfigs}, with the configs that Kafka accepts and the rates of {@link ReplicationThrottles}. */
    public CompletionStage<AlterConfigsResponse> alterKafkaConfigs(
            RequestContext context, AlterConfigsRequest request, boolean validateOnly) {
        return alterConfigs(context, request, validateOnly, this::kafkaValues);
    }

    /** The values for the command, unless there are problems. */
    private record Values(Map<String, String> configs, List<String> problems) {}

    /** The stored limits and primary.rack have the same rules in both protocols. The other configs follow the given rules. */
    private Values values(AlterConfigsRequest request, Function<AlterConfigsRequest, Values> rules) {
        Map<String, String> configs = new TreeMap<>();
        List<String> problems = new ArrayList<>();
        AlterConfigsRequest.Builder others = request.toBuilder();
        request.getSetMap().forEach((name, value) -> {
            if (request.getTopic().isEmpty() && name.equals(Sites.PRIMARY_RACK)) {
                others.removeSet(name);
                configs.put(name, value.strip());
            } else if (request.getTopic().isEmpty() && StoredLimits.isLimit(name)) {
                others.removeSet(name);
                String stored = StoredLimits.canonical(name, value);
                configs.put(name, stored);
                Optional.ofNullable(StoredLimits.problem(backend.metadata().image(), name, stored))
                        .ifPresent(problems::add);
            }
        });
        Values rest = rules.apply(others.build());
        configs.putAll(rest.configs);
        problems.addAll(rest.problems);
        return new Values(configs, problems);
    }

    private Values nativeValues(AlterConfigsRequest request) {
        NativeConfigs configs = backend.nativeConfigs(request.getSetMap());
        List<String> problems = configs.problems();
        Stream.of(ReplicationThrottles.LEADER_REPLICAS, ReplicationThrottles.FOLLOWER_REPLICAS)
                .filter(name -> request.getTopic().isEmpty() && request.containsSet(name))
                .forEach(name -> problems.add(name + " lists the replicas of one topic; set it on that topic"));
        return new Values(configs.forCommand(), problems);
    }

    private Values kafkaValues(AlterConfigsRequest request) {
        ClusterImage image = backend.metadata().image();
        Map<String, String> topicConfigs = new TreeMap<>();
        Map<String, String> configs = new TreeMap<>();
        List<String> problems = new ArrayList<>();
        request.getSetMap().forEach((name, value) -> {
            if (request.getTopic().isEmpty() && ReplicationThrottles.isRate(name)) {
                configs.put(name, value.strip());
                Optional.ofNullable(ReplicationThrottles.problem(image, name, value.strip()))
                        .ifPresent(problems::add);
            } else {
                topicConfigs.put(name, value);
            }
        });
        problems.addAll(KafkaTopicConfigs.problems(topicConfigs, image.featureLevel()));
        configs.putAll(KafkaTopicConfigs.forCommand(topicConfigs));
        return new Values(configs, problems);
    }

    private CompletionStage<AlterConfigsResponse> alterConfigs(
            RequestContext context,
            AlterConfigsRequest request,
            boolean validateOnly,
            Function<AlterConfigsRequest, Values> rules) {
        authorizeChange(context, request.getTopic());
        TopicAccess.requireUnmoved(context, backend.metadata().image(), Stream.of(request.getTopic()));
        ControlLimits.check(
                (long) request.getSetCount() + request.getRemoveCount(), ControlLimits.CONFIGS_MAX, "configs");
        return backend.audited(context, request, alter(request, values(request, rules), validateOnly), validateOnly)
                .thenApply(answer -> AlterConfigsResponse.newBuilder()
                        .setError(answer.error())
                        .setErrorMessage(answer.message())
                        .build());
    }

    private CompletionStage<CommandAnswer> alter(AlterConfigsRequest request, Values values, boolean validateOnly) {
        TopicImage topic = backend.metadata().image().topic(request.getTopic());
        if (topic == null && !request.getTopic().isEmpty()) {
            return AdminBackend.noSuchTopic(request.getTopic());
        }
        List<String> problems = new ArrayList<>(values.problems);
        if (TopicAccess.isInternal(request.getTopic())) {
            problems.addAll(internalTopicProblems(request, values.configs));
        }
        if (problems.isEmpty() && topic == null) {
            Optional.ofNullable(lockout(values.configs, request.getRemoveList()))
                    .ifPresent(problems::add);
        }
        if (topic != null && turnsTieringOff(values.configs, request.getRemoveList())) {
            Optional.ofNullable(TierObstacles.toTurningOff(backend.metadata().image(), topic))
                    .ifPresent(problems::add);
        }
        if (!problems.isEmpty()) {
            return refuse(problems);
        }
        UUID topicId = topic == null ? null : topic.topicId();
        List<ClusterCommand.ConfigChange> changes = new ArrayList<>();
        values.configs.forEach((key, value) -> changes.add(new ClusterCommand.ConfigChange(topicId, key, value)));
        request.getRemoveList().forEach(key -> changes.add(new ClusterCommand.ConfigChange(topicId, key, null)));
        return backend.submit(new ClusterCommand.AlterConfigs(changes), validateOnly);
    }

    /** A name from a Kafka client has a prefix. */
    private static boolean turnsTieringOff(Map<String, String> set, List<String> removed) {
        return removed.stream().anyMatch(name -> name.endsWith(Tiers.ENABLE))
                || set.entrySet().stream()
                        .anyMatch(
                                config -> config.getKey().endsWith(Tiers.ENABLE) && !"true".equals(config.getValue()));
    }

    /** The controller knows no broker's file, so this broker's stands in for all. */
    private @Nullable String lockout(Map<String, String> set, List<String> remove) {
        if (Stream.concat(set.keySet().stream(), remove.stream()).noneMatch(StoredLimits::isLimit)) {
            return null;
        }
        ClusterImage image = backend.metadata().image();
        Map<String, String> after = new TreeMap<>(image.clusterConfigs());
        after.putAll(set);
        remove.forEach(after::remove);
        return StoredLimits.lockout(after, image.brokers().keySet(), backend.nodeConfigs());
    }

    private static List<String> internalTopicProblems(AlterConfigsRequest request, Map<String, String> canonical) {
        List<String> problems = new ArrayList<>();
        String policy = TopicConfigs.CLEANUP_POLICY.name();
        if (request.containsSet(policy) || request.getRemoveList().contains(policy)) {
            problems.add(
                    policy + " of " + request.getTopic() + " cannot be changed: its coordinators rely on compaction");
        }
        String unclean = TopicConfigs.UNCLEAN_LEADER_ELECTION_ENABLE.name();
        if (request.getTopic().equals(TransactionTopic.NAME)
                && ("true".equals(canonical.get(unclean))
                        || request.getRemoveList().contains(unclean))) {
            problems.add(unclean + " of " + request.getTopic()
                    + " must stay false: a lost outcome would tear its transaction");
        }
        return problems;
    }

    static CompletionStage<CommandAnswer> refuse(List<String> problems) {
        return AdminBackend.refuse(ErrorCode.ERROR_CODE_INVALID_CONFIG, String.join(" | ", problems));
    }

    /** Throws unless the caller may change the configs. For adapters that read the configs to build their request. */
    public void authorizeChange(RequestContext context, String topic) {
        authorize(context, topic, Permission.TOPIC_ALTER_CONFIGS, Permission.CLUSTER_ALTER_CONFIGS);
    }

    private void authorize(RequestContext context, String topic, Permission onTopic, Permission onCluster) {
        if (topic.isEmpty()) {
            authorizer.require(context, onCluster, Authorizer.CLUSTER);
        } else {
            authorizer.require(context, onTopic, topic);
        }
    }
}
