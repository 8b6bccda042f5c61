// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.ClusterImage;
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

    private record Change(
            String name,
            @Nullable OpType operation,
            @Nullable String value) {}

    private record Edit(ConfigTarget target, List<Change> changes, boolean replacesAll) {}

    AlterConfigsApis(AdminCalls calls) {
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
        calls.requests().configs().authorizeChange(call.context(), edit.target.topic());
        AlterConfigsRequest request = translate(edit);
        boolean isEmpty = request.getSetCount() + request.getRemoveCount() == 0;
        return calls.requests()
                .configs()
                .alterConfigs(call.context(), request, validateOnly || isEmpty)
                .thenApply(done -> Result.of(done.getError(), done.getErrorMessage()));
    }

    private AlterConfigsRequest translate(Edit edit) {
        AlterConfigsRequest.Builder request = AlterConfigsRequest.newBuilder().setTopic(edit.target.topic());
        if (edit.target.isOneBroker()) {
            edit.changes.forEach(AlterConfigsApis::requireDeletion);
            return request.build();
        }
        ClusterImage image = calls.image();
        TopicImage topic = image.topic(request.getTopic());
        Map<String, String> overrides = topic == null ? image.clusterConfigs() : topic.configs();
        Set<String> named = new HashSet<>();
        for (Change change : edit.changes) {
            String name = edit.target.isTopic() ? change.name : KafkaConfigs.topicName(change.name);
            if (!named.add(name) || change.operation == null) {
                throw Errors.INVALID_REQUEST.exception(change.name + " needs exactly one valid operation");
            } else if (change.operation != OpType.DELETE) {
                String value = change.operation == OpType.SET
                        ? change.value
                        : editedList(name, change, TopicConfigs.of(overrides, image.clusterConfigs()));
                KafkaConfigs.stored(name, value).ifPresent(stored -> request.putSet(name, stored));
            } else if (!KafkaConfigs.isKafkaOnly(name)) {
                request.addRemove(name);
            }
        }
        if (edit.replacesAll) {
            // A tool written for Kafka must not reset configs that it cannot know, such as durability.
            overrides.keySet().stream()
                    .filter(name -> KafkaConfigs.isShared(name) && !named.contains(name))
                    .forEach(request::addRemove);
        }
        return request.build();
    }

    /** A broker has no dynamic configs, so deleting one succeeds. Kafka's reassignment tool always deletes its throttles. */
    private static void requireDeletion(Change change) {
        if (change.operation != OpType.DELETE) {
            String advice = change.name.contains("throttled")
                    ? KafkaConfigs.THROTTLE
                    : "set the default for all brokers, or edit the broker's configuration and restart it";
            throw Errors.INVALID_CONFIG.exception(change.name + " cannot be changed on one running broker; " + advice);
        }
    }

    private static String editedList(String name, Change change, TopicConfigs current) {
        if (!KafkaConfigs.isList(name) || change.value == null) {
            throw Errors.INVALID_CONFIG.exception("cannot " + change.operation + " on " + name
                    + ": that needs a value and applies only to cleanup.policy");
        }
        Set<String> items = new LinkedHashSet<>(KafkaConfigs.items(current.get(TopicConfigs.CLEANUP_POLICY)));
        KafkaConfigs.items(change.value).forEach(change.operation == OpType.APPEND ? items::add : items::remove);
        return String.join(",", items);
    }
}
