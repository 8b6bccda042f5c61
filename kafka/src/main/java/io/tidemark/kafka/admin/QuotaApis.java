// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.admin.SecurityRequests;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.v1.AlterQuotasRequest;
import io.tidemark.v1.DescribeQuotasRequest;
import io.tidemark.v1.Quota;
import io.tidemark.v1.QuotaChange;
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

/** DescribeClientQuotas and AlterClientQuotas (KIP-546) for users. The default user is null in Kafka and empty here. */
final class QuotaApis {
    private static final String PRODUCER_RATE = "producer_byte_rate";
    private static final String CONSUMER_RATE = "consumer_byte_rate";

    private final AdminCalls calls;

    QuotaApis(AdminCalls calls) {
        this.calls = calls;
    }

    CompletableFuture<DescribeClientQuotasResponseData> describe(
            KafkaCall call, DescribeClientQuotasRequestData request) {
        return calls.run(call, () -> calls.requests()
                        .security()
                        .describeQuotas(call.context(), DescribeQuotasRequest.getDefaultInstance()))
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
        if (request.components().isEmpty()) {
            return quota -> !request.strict();
        }
        ComponentData component = request.components().get(0);
        if (request.components().size() > 1 || !component.entityType().equals(ClientQuotaEntity.USER)) {
            return quota -> false;
        }
        return switch (component.matchType()) {
            case DescribeClientQuotasRequest.MATCH_TYPE_EXACT ->
                quota -> !quota.getUser().isEmpty() && quota.getUser().equals(component.match());
            case DescribeClientQuotasRequest.MATCH_TYPE_DEFAULT ->
                quota -> quota.getUser().isEmpty();
            case DescribeClientQuotasRequest.MATCH_TYPE_SPECIFIED -> quota -> true;
            default -> throw Errors.INVALID_REQUEST.exception("unknown match type " + component.matchType());
        };
    }

    private static QuotaChange change(EntryData entry) {
        List<EntityData> entity = entry.entity();
        if (entity.size() != 1
                || !entity.get(0).entityType().equals(ClientQuotaEntity.USER)
                || "".equals(entity.get(0).entityName())) {
            throw Errors.INVALID_REQUEST.exception(
                    "a quota applies to one named user or to the default user; client ids and IPs are not supported");
        }
        if (entry.ops().stream().map(OpData::key).distinct().count()
                < entry.ops().size()) {
            throw Errors.INVALID_REQUEST.exception("the request changes a quota more than once");
        }
        QuotaChange.Builder change = QuotaChange.newBuilder()
                .setUser(Objects.requireNonNullElse(entity.get(0).entityName(), ""));
        for (OpData op : entry.ops()) {
            switch (op.key()) {
                case PRODUCER_RATE -> change.setProducerByteRate(rate(op));
                case CONSUMER_RATE -> change.setConsumerByteRate(rate(op));
                default ->
                    throw Errors.INVALID_REQUEST.exception("the supported quotas are " + PRODUCER_RATE + " and "
                            + CONSUMER_RATE + ", not " + op.key());
            }
        }
        return change.build();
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
        var entity = new DescribeClientQuotasResponseData.EntityData()
                .setEntityType(ClientQuotaEntity.USER)
                .setEntityName(quota.getUser().isEmpty() ? null : quota.getUser());
        List<ValueData> rates = Stream.of(
                        new ValueData().setKey(PRODUCER_RATE).setValue((double) quota.getProducerByteRate()),
                        new ValueData().setKey(CONSUMER_RATE).setValue((double) quota.getConsumerByteRate()))
                .filter(rate -> rate.value() > 0)
                .toList();
        return new DescribeClientQuotasResponseData.EntryData()
                .setEntity(List.of(entity))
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
