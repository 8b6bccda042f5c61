// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.admin.LoggerRequests;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.v1.AlterConfigsRequest;
import io.tidemark.v1.AlterConfigsResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/** The logger resource of the config APIs (KIP-412). */
final class LoggerApis {
    private final int brokerId;
    private final Authorizer authorizer;
    private final LoggerRequests requests;

    LoggerApis(BrokerContext broker, AdminCalls calls) {
        brokerId = broker.identity().brokerId();
        authorizer = calls.authorizer();
        requests = new LoggerRequests(brokerId, authorizer);
    }

    List<DescribeConfigsResourceResult> describe(KafkaCall call, ConfigTarget target) {
        authorizer.require(call.context(), Permission.CLUSTER_DESCRIBE_CONFIGS, Authorizer.CLUSTER);
        // Only one spelling of the id is accepted, so that a request lists the loggers at most once.
        if (!target.name().equals(String.valueOf(brokerId))) {
            throw Errors.INVALID_REQUEST.exception(
                    "this is broker " + brokerId + "; send the request to the broker that it names");
        }
        return requests.describe(call.context()).entrySet().stream()
                .map(level -> new DescribeConfigsResourceResult()
                        .setName(level.getKey())
                        .setValue(level.getValue())
                        .setConfigSource(ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG.id()))
                .toList();
    }

    CompletionStage<Result> alter(KafkaCall call, AlterConfigsApis.Edit edit, boolean validateOnly) {
        authorizer.require(call.context(), Permission.CLUSTER_ALTER_CONFIGS, Authorizer.CLUSTER);
        if (edit.replacesAll()) {
            throw Errors.INVALID_REQUEST.exception("AlterConfigs cannot change loggers; use IncrementalAlterConfigs");
        }
        AlterConfigsRequest.Builder request = AlterConfigsRequest.newBuilder();
        Set<String> named = new HashSet<>();
        for (AlterConfigsApis.Change change : edit.changes()) {
            if (!named.add(change.name())) {
                throw Errors.INVALID_REQUEST.exception(change.name() + " needs exactly one valid operation");
            } else if (change.operation() == OpType.DELETE) {
                request.addRemove(change.name());
            } else {
                request.putSet(change.name(), level(change));
            }
        }
        AlterConfigsResponse done =
                requests.alter(call.context(), edit.target().brokerId(), request.build(), validateOnly);
        return CompletableFuture.completedFuture(Result.of(done.getError(), done.getErrorMessage()));
    }

    private static String level(AlterConfigsApis.Change change) {
        String level = change.requiredValue();
        if (change.operation() != OpType.SET) {
            throw Errors.INVALID_REQUEST.exception("a logger's level can only be set or deleted");
        } else if (level.isEmpty()) {
            throw Errors.INVALID_CONFIG.exception(change.name() + " needs a level");
        }
        return level;
    }
}
