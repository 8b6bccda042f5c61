// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import io.tidemark.engine.broker.NodeConfig;
import io.tidemark.engine.request.Permission;
import io.tidemark.kafka.api.Entries;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.metadata.control.KafkaTopicConfigs;
import io.tidemark.metadata.control.ReplicationThrottles;
import io.tidemark.metadata.control.StoredLimits;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.AlterConfigsRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** AlterConfigs and IncrementalAlterConfigs. The changes to one resource are atomic. */
final class AlterConfigsApis {
    private final AdminCalls calls;
    private final GroupConfigApis groups;
    private final LoggerApis loggers;

    record Change(
            String name,
            @Nullable OpType operation,
            @Nullable String value) {
        /** Kafka takes a missing value for a malformed request here, unlike in CreateTopics. */
        String requiredValue() {
            if (value == null) {
                throw Errors.INVALID_REQUEST.exception(name + " needs a value");
            }
            return value;
        }
    }

    record Edit(ConfigTarget target, List<Change> changes, boolean replacesAll) {}

    AlterConfigsApis(AdminCalls calls, GroupConfigApis groups, LoggerApis loggers) {
        this.loggers = loggers;
        this.groups = groups;
        this.calls = calls;
    }

    CompletableFuture<AlterConfigsResponseData> replace(KafkaCall call, AlterConfigsRequestData request) {
        List<Edit> edits = new ArrayList<>();
        for (var resource : request.resources()) {
            List<Change> changes = resource.configs().stream()
                    .map(config -> new Change(config.name(), OpType.SET, config.value()))
                    .toList();
            edits.add(new Edit(new ConfigTarget(resource.resourceType(), resource.resourceName()), changes, true));
        }
        return apply(call, edits, request.validateOnly()).thenApply(results -> {
            AlterConfigsResponseData response = new AlterConfigsResponseData();
            results.forEach((target, result) -> response.responses()
                    .add(new AlterConfigsResponseData.AlterConfigsResourceResponse()
                            .setResourceType(target.type())
                            .setResourceName(target.name())
                            .setErrorCode(result.code())
                            .setErrorMessage(result.message())));
            return response;
        });
    }

    CompletableFuture<IncrementalAlterConfigsResponseData> alter(
            KafkaCall call, IncrementalAlterConfigsRequestData request) {
        List<Edit> edits = new ArrayList<>();
        for (var resource : request.resources()) {
            List<Change> changes = resource.configs().stream()
                    .map(config -> new Change(config.name(), OpType.forId(config.configOperation()), config.value()))
                    .toList();
            edits.add(new Edit(new ConfigTarget(resource.resourceType(), resource.resourceName()), changes, false));
        }
        return apply(call, edits, request.validateOnly()).thenApply(results -> {
            IncrementalAlterConfigsResponseData response = new IncrementalAlterConfigsResponseData();
            results.forEach((target, result) -> response.responses()
                    .add(new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                            .setResourceType(target.type())
                            .setResourceName(target.name())
                            .setErrorCode(result.code())
                            .setErrorMessage(result.message())));
            return response;
        });
    }

    private CompletableFuture<Map<ConfigTarget, Result>> apply(KafkaCall call, List<Edit> edits, boolean validateOnly) {
        return calls.changeEach(
                call,
                edits,
                Edit::target,
                edit -> Result.attempt(edit.target.kind(), () -> apply(call, edit, validateOnly)));
    }

    private CompletionStage<Result> apply(KafkaCall call, Edit edit, boolean validateOnly) {
        if (edit.target.isGroup()) {
            return groups.alter(call, edit, validateOnly);
        } else if (edit.target.isLoggers()) {
            return loggers.alter(call, edit, validateOnly);
        } else if (edit.target.isTopic()) {
            calls.authorizer()
                    .require(call.context(), Permission.TOPIC_ALTER_CONFIGS, Entries.boundedName(edit.target.name()));
        } else {
            calls.requests().configs().authorizeChange(call.context(), edit.target.topic());
        }
        AlterConfigsRequest request = translate(edit);
        if (edit.target.isTopic() && calls.image().topic(request.getTopic()) == null) {
            // Kafka validates the configs before it looks for the topic.
            List<String> problems = KafkaTopicConfigs.problems(
                    request.getSetMap(), calls.image().featureLevel());
            if (!problems.isEmpty()) {
                throw Errors.INVALID_CONFIG.exception(String.join("; ", problems));
            }
        }
        boolean isEmpty = request.getSetCount() + request.getRemoveCount() == 0;
        // Kafka reports an invalid limit as an invalid request.
        boolean hasLimit =
                !edit.target.isTopic() && edit.changes.stream().anyMatch(change -> StoredLimits.isLimit(change.name));
        return calls.requests()
                .configs()
                .alterKafkaConfigs(call.context(), request, validateOnly || isEmpty)
                .thenApply(done -> Result.of(done.getError(), done.getErrorMessage()))
                .thenApply(
                        result -> hasLimit ? result.replacing(Errors.INVALID_CONFIG, Errors.INVALID_REQUEST) : result);
    }

    private AlterConfigsRequest translate(Edit edit) {
        AlterConfigsRequest.Builder request = AlterConfigsRequest.newBuilder();
        ClusterImage image = calls.image();
        TopicImage topic = edit.target.isTopic() ? image.topic(edit.target.name()) : null;
        Map<String, String> overrides = topic == null ? image.clusterConfigs() : topic.configs();
        Set<String> named = new HashSet<>();

        for (Change change : edit.changes) {
            String name = storedName(edit.target, change.name);
            if (!named.add(name) || change.operation == null) {
                throw Errors.INVALID_REQUEST.exception(change.name + " needs exactly one valid operation");
            } else if (change.operation == OpType.DELETE) {
                // As in Kafka, deleting a config that cannot be set succeeds.
                if (canHold(edit.target, name)
                        || (name.equals(Sites.PRIMARY_RACK) && !edit.target.isTopic() && overrides.containsKey(name))) {
                    request.addRemove(name);
                }
            } else if (!edit.target.isTopic() && isReadOnly(change.name)) {
                throw Errors.INVALID_REQUEST.exception(change.name
                        + " cannot be changed while a broker runs; edit the broker's configuration and restart it");
            } else if (edit.target.isOneBroker() && !ReplicationThrottles.isRate(name) && !StoredLimits.isLimit(name)) {
                throw Errors.INVALID_CONFIG.exception(change.name + " cannot be changed on one running broker;"
                        + " set the default for all brokers, or edit the broker's configuration and restart it");
            } else {
                String value = change.requiredValue();
                request.putSet(name, change.operation == OpType.SET ? value : editedList(name, change, overrides));
            }
        }

        if (edit.replacesAll) {
            // A tool written for Kafka must not reset configs that it cannot know, such as durability.
            overrides.keySet().stream()
                    .filter(name -> canHold(edit.target, name) && !KafkaConfigs.isTidemarkOnly(name))
                    .filter(name -> !named.contains(name))
                    .forEach(request::addRemove);
        }
        if (edit.target.isTopic() && edit.target.name().isEmpty()) {
            throw Errors.INVALID_REQUEST.exception(
                    "the topic name is empty; set defaults on the default broker resource");
        }
        return request.setTopic(edit.target.topic()).build();
    }

    private static String storedName(ConfigTarget target, String name) {
        if (target.isOneBroker()) {
            return ReplicationThrottles.configName(target.brokerId(), name);
        }
        return target.isTopic() ? name : KafkaConfigs.topicName(name);
    }

    private static boolean isReadOnly(String brokerConfig) {
        return NodeConfig.keys().stream().anyMatch(key -> key.name().equals(brokerConfig))
                && !StoredLimits.isLimit(brokerConfig)
                && !KafkaTopicConfigs.isKnown(KafkaConfigs.topicName(brokerConfig));
    }

    /** Whether the resource can have a config with this stored name. A single broker has only its throttles and limits. */
    private static boolean canHold(ConfigTarget target, String name) {
        boolean isRate = !target.isTopic()
                && ReplicationThrottles.RATES.stream().anyMatch(rate -> name.equals(storedName(target, rate)));
        boolean isLimit = !target.isTopic()
                && StoredLimits.ALL.stream().anyMatch(limit -> name.equals(storedName(target, limit)));
        return isRate || isLimit || (!target.isOneBroker() && KafkaTopicConfigs.isKnown(name));
    }

    private String editedList(String name, Change change, Map<String, String> overrides) {
        if (!KafkaConfigs.isList(name)) {
            throw Errors.INVALID_CONFIG.exception(
                    "cannot " + change.operation + " on " + change.name + ": it is not a list");
        }
        String current = name.equals(TopicConfigs.CLEANUP_POLICY.name())
                ? TopicConfigs.of(overrides, calls.image()).get(TopicConfigs.CLEANUP_POLICY)
                : overrides.getOrDefault(name, "");
        Set<String> items = new LinkedHashSet<>(KafkaConfigs.items(current));
        KafkaConfigs.items(change.requiredValue())
                .forEach(change.operation == OpType.APPEND ? items::add : items::remove);
        return String.join(",", items);
    }
}
