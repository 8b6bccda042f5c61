// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.TopicAccess;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.control.TopicConfigKey;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.ClusterImage;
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
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Reads and changes topic configs; an empty topic name means the cluster defaults. See {@link AdminRequests}. */
public final class ConfigRequests {
    private final AdminBackend backend;
    private final Authorizer authorizer;

    ConfigRequests(AdminBackend backend) {
        this.backend = backend;
        this.authorizer = backend.authorizer();
    }

    /** Returns the value in force on this broker, and its source, for every config. */
    public DescribeConfigsResponse describeConfigs(RequestContext context, DescribeConfigsRequest request) {
        String name = request.getTopic();
        authorize(context, name, Permission.TOPIC_DESCRIBE_CONFIGS, Permission.CLUSTER_DESCRIBE_CONFIGS);
        ClusterImage image = backend.metadata().image();
        TopicImage topic = image.topic(name);
        DescribeConfigsResponse.Builder response = DescribeConfigsResponse.newBuilder();
        if (topic == null && !name.isEmpty()) {
            return response.setError(ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION)
                    .setErrorMessage("no topic \"" + name + "\"")
                    .build();
        }
        TopicConfigs.keys()
                .forEach(key -> response.addEntries(
                        levels(key, topic == null ? null : topic.configs()).get(0)));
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
        addLevel(levels, key, key.defaultText(), ConfigSource.CONFIG_SOURCE_DEFAULT);
        return levels;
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
        authorizeChange(context, request.getTopic());
        ControlLimits.check(
                (long) request.getSetCount() + request.getRemoveCount(), ControlLimits.CONFIGS_MAX, "configs");
        return backend.audited(context, request, alter(request, validateOnly), validateOnly)
                .thenApply(answer -> AlterConfigsResponse.newBuilder()
                        .setError(answer.error())
                        .setErrorMessage(answer.message())
                        .build());
    }

    private CompletionStage<CommandAnswer> alter(AlterConfigsRequest request, boolean validateOnly) {
        TopicImage topic = backend.metadata().image().topic(request.getTopic());
        if (topic == null && !request.getTopic().isEmpty()) {
            return AdminBackend.noSuchTopic(request.getTopic());
        }
        List<String> problems = new ArrayList<>(TopicConfigs.problems(request.getSetMap()));
        String policy = TopicConfigs.CLEANUP_POLICY.name();
        if (TopicAccess.isInternal(request.getTopic())
                && (request.containsSet(policy) || request.getRemoveList().contains(policy))) {
            problems.add(
                    policy + " of " + request.getTopic() + " cannot be changed: committed offsets rely on compaction");
        }
        if (!problems.isEmpty()) {
            return refuse(problems);
        }
        UUID topicId = topic == null ? null : topic.topicId();
        List<ClusterCommand.ConfigChange> changes = new ArrayList<>();
        TopicConfigs.canonical(request.getSetMap())
                .forEach((key, value) -> changes.add(new ClusterCommand.ConfigChange(topicId, key, value)));
        request.getRemoveList().forEach(key -> changes.add(new ClusterCommand.ConfigChange(topicId, key, null)));
        return backend.submit(new ClusterCommand.AlterConfigs(changes), validateOnly);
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
