// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.admin.SecurityRequests;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.security.QuotaEntity;
import io.tidemark.v1.AlterQuotasRequest;
import io.tidemark.v1.DescribeQuotasRequest;
import io.tidemark.v1.Quota;
import io.tidemark.v1.QuotaChange;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.ValueData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;

/** DescribeClientQuotas and AlterClientQuotas (KIP-546) for users and client ids. A default's name is null in Kafka and empty here. */
final class QuotaApis {
    private static final String PRODUCER_RATE = "producer_byte_rate";
    private static final String CONSUMER_RATE = "consumer_byte_rate";
    private static final String REQUEST_PERCENTAGE = "request_percentage";
    private static final List<String> TYPES = List.of(ClientQuotaEntity.USER, ClientQuotaEntity.CLIENT_ID);

    private final AdminCalls calls;

    QuotaApis(AdminCalls calls) {
        this.calls = calls;
    }

    CompletableFuture<DescribeClientQuotasResponseData> describe(
            KafkaCall call, DescribeClientQuotasRequestData request) {
        return calls.run(call, () -> calls.requests()
                        .security()
                        .describeQuotas(
                                call.context(),
                                DescribeQuotasRequest.newBuilder()
                                        .setWithClientIds(true)
                                        .build()))
                .thenApplyAsync(
                        all -> new DescribeClientQuotasResponseData()
                                .setEntries(all.getQuotasList().stream()
                                        .filter(filter(request))
                                        .map(QuotaApis::described)
                                        .toList()),
                        call.responseExecutor());
    }

    CompletableFuture<AlterClientQuotasResponseData> alter(KafkaCall call, AlterClientQuotasRequestData request) {
        calls.authorizer().require(call.context(), Permission.CLUSTER_ALTER_CONFIGS, Authorizer.CLUSTER);
        ControlLimits.check(request.entries().size(), SecurityRequests.CHANGES_MAX, "quotas");
        return calls.changeEach(
                        call,
                        request.entries(),
                        EntryData::entity,
                        entry -> Result.attempt(
                                Permission.Resource.CLUSTER, () -> submit(call, change(entry), request.validateOnly())))
                .thenApply(QuotaApis::altered);
    }

    private CompletionStage<Result> submit(KafkaCall call, QuotaChange change, boolean validateOnly) {
        var request = AlterQuotasRequest.newBuilder()
                .addChanges(change)
                .setValidateOnly(validateOnly)
                .build();
        return calls.requests()
                .security()
                .alterQuotas(call.context(), request)
                .thenApply(outcome -> Result.of(outcome.getError(), outcome.getErrorMessage()));
    }

    private static Predicate<Quota> filter(DescribeClientQuotasRequestData request) {
        Map<String, Predicate<String>> wanted = new HashMap<>();
        for (ComponentData component : request.components()) {
            String type = component.entityType();
            if (!type.isEmpty() && !TYPES.contains(type) && !type.equals(ClientQuotaEntity.IP)) {
                throw Errors.UNSUPPORTED_VERSION.exception("unknown entity type " + type);
            } else if (type.isEmpty() || wanted.put(type, matcher(component)) != null) {
                throw Errors.INVALID_REQUEST.exception("each component of a filter needs an entity type of its own");
            }
        }

        if (wanted.containsKey(ClientQuotaEntity.IP) && wanted.size() > 1) {
            throw Errors.INVALID_REQUEST.exception("a filter cannot combine an IP with a user or a client id");
        }
        return quota -> {
            Map<String, String> names = names(quota);
            return (!request.strict() || names.size() == wanted.size())
                    && wanted.entrySet().stream()
                            .allMatch(part -> names.containsKey(part.getKey())
                                    && part.getValue().test(names.get(part.getKey())));
        };
    }

    private static Predicate<String> matcher(ComponentData component) {
        if ((component.match() == null) == (component.matchType() == DescribeClientQuotasRequest.MATCH_TYPE_EXACT)) {
            throw Errors.INVALID_REQUEST.exception("an exact match needs a name, and other match types take none");
        }
        return switch (component.matchType()) {
            case DescribeClientQuotasRequest.MATCH_TYPE_EXACT ->
                name -> !name.isEmpty() && name.equals(component.match());
            case DescribeClientQuotasRequest.MATCH_TYPE_DEFAULT -> String::isEmpty;
            case DescribeClientQuotasRequest.MATCH_TYPE_SPECIFIED -> name -> true;
            default -> throw Errors.INVALID_REQUEST.exception("unknown match type " + component.matchType());
        };
    }

    /** The parts of a quota's entity, by type. */
    private static Map<String, String> names(Quota quota) {
        Map<String, String> names = new LinkedHashMap<>();
        if (!quota.getAllUsers()) {
            names.put(ClientQuotaEntity.USER, quota.getUser());
        }
        if (quota.hasClientId()) {
            names.put(ClientQuotaEntity.CLIENT_ID, quota.getClientId());
        }
        return names;
    }

    private static QuotaEntity entity(List<EntityData> parts) {
        Map<String, String> names = new HashMap<>();
        parts.stream()
                .filter(part -> TYPES.contains(part.entityType()) && !"".equals(part.entityName()))
                .forEach(part -> names.put(part.entityType(), Objects.requireNonNullElse(part.entityName(), "")));
        if (names.isEmpty() || names.size() < parts.size()) {
            throw Errors.INVALID_REQUEST.exception(
                    "a quota applies to a user, a client id or one of each, and no name is empty; IPs are not supported");
        }
        return new QuotaEntity(names.get(ClientQuotaEntity.USER), names.get(ClientQuotaEntity.CLIENT_ID));
    }

    private static QuotaChange change(EntryData entry) {
        QuotaChange.Builder change = entity(entry.entity()).newChange();
        if (entry.ops().stream().map(OpData::key).distinct().count()
                < entry.ops().size()) {
            throw Errors.INVALID_REQUEST.exception("the request changes a quota more than once");
        }
        for (OpData op : entry.ops()) {
            if (op.remove()
                    && !List.of(PRODUCER_RATE, CONSUMER_RATE, REQUEST_PERCENTAGE)
                            .contains(op.key())) {
                continue; // As in Kafka, removing a quota that cannot be set succeeds.
            }
            switch (op.key()) {
                case PRODUCER_RATE -> change.setProducerByteRate(rate(op));
                case CONSUMER_RATE -> change.setConsumerByteRate(rate(op));
                case REQUEST_PERCENTAGE -> change.setRequestPercentage(percentage(op));
                default ->
                    throw Errors.INVALID_REQUEST.exception("the supported quotas are " + PRODUCER_RATE + ", "
                            + CONSUMER_RATE + " and " + REQUEST_PERCENTAGE + ", not " + op.key());
            }
        }
        return change.build();
    }

    private static double percentage(OpData op) {
        if (!op.remove() && op.value() <= 0) {
            throw Errors.INVALID_REQUEST.exception(op.key() + " must be positive, not " + op.value());
        }
        return op.remove() ? 0 : op.value();
    }

    /** The engine removes a rate of 0. */
    private static long rate(OpData op) {
        if (op.remove()) {
            return 0;
        }
        long rate = (long) op.value();
        if (rate < 1 || (double) rate != op.value()) {
            throw Errors.INVALID_REQUEST.exception(op.key() + " must be a positive whole number, not " + op.value());
        }
        return rate;
    }

    private static DescribeClientQuotasResponseData.EntryData described(Quota quota) {
        var entity = names(quota).entrySet().stream()
                .map(part -> new DescribeClientQuotasResponseData.EntityData()
                        .setEntityType(part.getKey())
                        .setEntityName(part.getValue().isEmpty() ? null : part.getValue()))
                .toList();
        List<ValueData> rates = Stream.of(
                        new ValueData().setKey(PRODUCER_RATE).setValue((double) quota.getProducerByteRate()),
                        new ValueData().setKey(CONSUMER_RATE).setValue((double) quota.getConsumerByteRate()),
                        new ValueData().setKey(REQUEST_PERCENTAGE).setValue(quota.getRequestPercentage()))
                .filter(rate -> rate.value() > 0)
                .toList();
        return new DescribeClientQuotasResponseData.EntryData()
                .setEntity(entity)
                .setValues(rates);
    }

    private static AlterClientQuotasResponseData altered(Map<List<EntityData>, Result> results) {
        var response = new AlterClientQuotasResponseData();
        results.forEach((entity, result) -> {
            var parts = entity.stream()
                    .map(part -> new AlterClientQuotasResponseData.EntityData()
                            .setEntityType(part.entityType())
                            .setEntityName(part.entityName()))
                    .toList();
            response.entries()
                    .add(new AlterClientQuotasResponseData.EntryData()
                            .setEntity(parts)
                            .setErrorCode(result.code())
                            .setErrorMessage(result.message()));
        });
        return response;
    }
}
