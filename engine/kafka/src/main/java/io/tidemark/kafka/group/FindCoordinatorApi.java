// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.group;

import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RejectedRequestException;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.api.KafkaEndpoints;
import io.tidemark.kafka.api.KafkaErrors;
import io.tidemark.v1.FindCoordinatorResponse;
import io.tidemark.v1.FindTransactionCoordinatorRequest;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;

/** FindCoordinator, for groups and transactional ids. */
final class FindCoordinatorApi {
    private static final byte GROUP = 0;
    private static final byte TRANSACTION = 1;
    private static final int BATCHED_VERSION = 4;

    private final BrokerContext broker;
    private final KafkaEndpoints endpoints;

    FindCoordinatorApi(BrokerContext broker, KafkaEndpoints endpoints) {
        this.broker = broker;
        this.endpoints = endpoints;
    }

    CompletableFuture<FindCoordinatorResponseData> find(KafkaCall call, FindCoordinatorRequestData request) {
        FindCoordinatorResponseData response = new FindCoordinatorResponseData();
        if (call.version() >= BATCHED_VERSION) {
            request.coordinatorKeys().forEach(key -> response.coordinators()
                    .add(locate(call, request.keyType(), key).setKey(key)));
        } else {
            Coordinator found = locate(call, request.keyType(), request.key());
            // In these versions, Kafka's success has a message too.
            response.setErrorCode(found.errorCode())
                    .setErrorMessage(
                            found.errorCode() == Errors.NONE.code() ? Errors.NONE.message() : found.errorMessage())
                    .setNodeId(found.nodeId())
                    .setHost(found.host())
                    .setPort(found.port());
        }
        return CompletableFuture.completedFuture(response);
    }

    private Coordinator locate(KafkaCall call, byte keyType, String key) {
        if (keyType == TRANSACTION) {
            return locateTransaction(call, key);
        } else if (keyType != GROUP) {
            return failed(Errors.INVALID_REQUEST, "unsupported coordinator type " + keyType);
        }
        try {
            return found(call, broker.groups().kafka().findCoordinator(call.context(), key), "group");
        } catch (RejectedRequestException rejected) {
            return failed(Outcome.error(key, rejected), rejected.refusal().message());
        }
    }

    private Coordinator locateTransaction(KafkaCall call, String transactionalId) {
        try {
            FindCoordinatorResponse response = broker.transactions()
                    .findCoordinator(
                            call.context(),
                            FindTransactionCoordinatorRequest.newBuilder()
                                    .setTransactionalId(transactionalId)
                                    .build());
            return found(call, response.getCoordinator().getLeaderId(), "transactional id");
        } catch (RejectedRequestException rejected) {
            Refusal refusal = rejected.refusal();
            return failed(KafkaErrors.of(refusal.error(), Permission.Resource.TRANSACTIONAL_ID), refusal.message());
        }
    }

    private Coordinator found(KafkaCall call, int brokerId, String kind) {
        Node node = endpoints.of(call).node(broker.metadata().image(), brokerId);
        return node == null
                ? failed(
                        Errors.COORDINATOR_NOT_AVAILABLE,
                        "the " + kind + " has no coordinator with a Kafka listener yet; retry")
                : new Coordinator().setNodeId(node.id()).setHost(node.host()).setPort(node.port());
    }

    private static Coordinator failed(Errors error, String message) {
        return new Coordinator()
                .setNodeId(-1)
                .setPort(-1)
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }
}
