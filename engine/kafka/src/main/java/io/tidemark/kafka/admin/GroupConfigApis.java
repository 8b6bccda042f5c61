// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.admin.GroupConfigRequests;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.GroupConfigKey;
import io.tidemark.metadata.image.GroupConfigs;
import io.tidemark.v1.AlterGroupConfigsRequest;
import io.tidemark.v1.ConfigEntry;
import io.tidemark.v1.ConfigSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.jspecify.annotations.Nullable;

/** The group resources of the config APIs, and ListConfigResources. */
final class GroupConfigApis {
    private static final List<ConfigResource.Type> LISTED = List.of(
            ConfigResource.Type.GROUP,
            ConfigResource.Type.CLIENT_METRICS,
            ConfigResource.Type.BROKER_LOGGER,
            ConfigResource.Type.BROKER,
            ConfigResource.Type.TOPIC);

    private final AdminCalls calls;
    private final GroupConfigRequests requests;

    GroupConfigApis(BrokerContext broker, AdminCalls calls) {
        this.calls = calls;
        this.requests = new GroupConfigRequests(broker.admin());
    }

    List<DescribeConfigsResourceResult> describe(KafkaCall call, String groupId) {
        requests.admit(call.context(), Permission.GROUP_DESCRIBE_CONFIGS, groupId);
        List<DescribeConfigsResourceResult> configs = new ArrayList<>();
        for (GroupConfigKey key : GroupConfigs.keys()) {
            List<ConfigEntry> levels = requests.levels(groupId, key);
            if (key.use() != GroupConfigKey.Use.UNLISTED || levels.size() > 1) {
                List<DescribeConfigsSynonym> synonyms =
                        levels.stream().map(level -> synonym(key, level)).toList();
                configs.add(new DescribeConfigsResourceResult()
                        .setName(key.name())
                        .setValue(synonyms.get(0).value())
                        .setConfigSource(synonyms.get(0).source())
                        .setConfigType(DescribeConfigsResponse.ConfigType.valueOf(
                                        key.type().name())
                                .id())
                        .setSynonyms(synonyms)
                        .setDocumentation(key.setting().documentation()));
            }
        }
        return configs;
    }

    private static DescribeConfigsSynonym synonym(GroupConfigKey key, ConfigEntry level) {
        DescribeConfigsResponse.ConfigSource source =
                switch (level.getSource()) {
                    case CONFIG_SOURCE_GROUP -> DescribeConfigsResponse.ConfigSource.GROUP_CONFIG;
                    case CONFIG_SOURCE_NODE -> DescribeConfigsResponse.ConfigSource.STATIC_BROKER_CONFIG;
                    default -> DescribeConfigsResponse.ConfigSource.DEFAULT_CONFIG;
                };
        boolean isOwn = level.getSource() == ConfigSource.CONFIG_SOURCE_GROUP;
        // Kafka has a broker setting for each config that has bounds, or that is without effect here.
        boolean namesSetting = key.bounds() != null || level.getSource() == ConfigSource.CONFIG_SOURCE_NODE;
        String ofNode = key.use() == GroupConfigKey.Use.EFFECTIVE
                ? Objects.requireNonNullElse(namesSetting ? key.nodeDefault() : null, key.name())
                : "group." + key.name();
        return new DescribeConfigsSynonym()
                .setName(isOwn ? key.name() : ofNode)
                .setValue(level.getValue())
                .setSource(source.id());
    }

    CompletionStage<Result> alter(KafkaCall call, AlterConfigsApis.Edit edit, boolean validateOnly) {
        String groupId = edit.target().name();
        // As in Kafka, the group id is validated after the operations.
        calls.authorizer().require(call.context(), Permission.GROUP_ALTER_CONFIGS, groupId);
        AlterGroupConfigsRequest.Builder request =
                AlterGroupConfigsRequest.newBuilder().setGroupId(groupId);
        Set<String> named = new HashSet<>();
        for (AlterConfigsApis.Change change : edit.changes()) {
            GroupConfigKey key = GroupConfigs.named(change.name());
            if (!named.add(change.name()) || change.operation() == null) {
                throw Errors.INVALID_REQUEST.exception(change.name() + " needs exactly one valid operation");
            } else if (change.operation() != OpType.DELETE) {
                request.putSet(change.name(), value(groupId, key, change));
            } else if (key != null) {
                // As in Kafka, deleting a config that cannot be set succeeds.
                request.addRemove(change.name());
            }
        }
        if (edit.replacesAll()) {
            // The command replaces them anyway. This puts the removals into the audit log.
            GroupConfigs.inForce(calls.image(), groupId, Map.of()).stored().getConfigsMap().keySet().stream()
                    .filter(name -> !named.contains(name))
                    .forEach(request::addRemove);
        }
        return requests.alter(call.context(), request.build(), edit.replacesAll(), validateOnly)
                .thenApply(answer -> Result.of(answer.error(), answer.message()));
    }

    private String value(String groupId, @Nullable GroupConfigKey key, AlterConfigsApis.Change change) {
        String value = change.requiredValue().strip();
        if (change.operation() == OpType.SET) {
            return key != null && key.type() == GroupConfigKey.Type.BOOLEAN ? value.toLowerCase(Locale.ROOT) : value;
        } else if (key == null || key.type() != GroupConfigKey.Type.LIST) {
            throw Errors.INVALID_CONFIG.exception(
                    "cannot " + change.operation() + " on " + change.name() + ": it is not a list");
        }
        Set<String> items = new LinkedHashSet<>(
                KafkaConfigs.items(requests.levels(groupId, key).get(0).getValue()));
        KafkaConfigs.items(value).forEach(change.operation() == OpType.APPEND ? items::add : items::remove);
        return String.join(",", items);
    }

    /** Version 0 lists only subscriptions to client metrics. There are none. */
    CompletableFuture<ListConfigResourcesResponseData> list(KafkaCall call, ListConfigResourcesRequestData request) {
        return calls.run(call, () -> {
            ListConfigResourcesResponseData response = new ListConfigResourcesResponseData();
            List<Byte> wanted = request.resourceTypes();
            if (calls.authorizer().check(call.context(), Permission.CLUSTER_DESCRIBE_CONFIGS, Authorizer.CLUSTER)
                    != null) {
                return response.setErrorCode(Errors.CLUSTER_AUTHORIZATION_FAILED.code());
            } else if (!wanted.stream().map(ConfigResource.Type::forId).allMatch(LISTED::contains)) {
                return response.setErrorCode(Errors.UNSUPPORTED_VERSION.code());
            }
            for (ConfigResource.Type type : LISTED) {
                if (call.version() > 0 && (wanted.isEmpty() || wanted.contains(type.id()))) {
                    names(type).forEach(name -> response.configResources()
                            .add(new ListConfigResourcesResponseData.ConfigResource()
                                    .setResourceType(type.id())
                                    .setResourceName(name)));
                }
            }
            return response;
        });
    }

    private Collection<String> names(ConfigResource.Type type) {
        ClusterImage image = calls.image();
        return switch (type) {
            case GROUP -> image.rows(GroupConfigs.TABLE).keySet();
            case TOPIC -> image.topicIds().keySet();
            case BROKER, BROKER_LOGGER ->
                image.brokers().keySet().stream().map(String::valueOf).toList();
            default -> List.of();
        };
    }
}
