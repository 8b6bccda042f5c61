// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.kafka.api.ClientConnection;
import io.tidemark.kafka.api.KafkaApi;
import io.tidemark.kafka.api.KafkaCall;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;

/** The APIs that the listener serves, and ApiVersions, which lists them. Immutable. */
final class ApiTable {

    private final SortedMap<Short, KafkaApi> apis = new TreeMap<>();
    private final ResponseErrors errors;

    ApiTable(List<KafkaApi> served, EngineMetrics metrics) {
        errors = new ResponseErrors(metrics);
        add(KafkaApi.of(ApiKeys.API_VERSIONS, 0, 4, ApiVersionsRequestData.class, this::versions));
        served.forEach(this::add);
    }

    private void add(KafkaApi api) {
        if (apis.put(api.key().id, api) != null) {
            throw new IllegalArgumentException(api.key() + " has two handlers");
        }
    }

    /** Any version of ApiVersions passes, because a client cannot know ours before it asks. */
    KafkaApi find(short key, short version) {
        KafkaApi api = apis.get(key);
        if (api == null && !ApiKeys.hasId(key)) {
            throw new BadConnectionException(
                    "it sent no Kafka request; this port serves neither HTTP nor gRPC, and TLS only if ssl.certificate.location is set");
        }
        if (api == null || !(api.supports(version) || api.key() == ApiKeys.API_VERSIONS)) {
            throw new BadConnectionException(ApiKeys.forId(key).name + " version " + version + " is not supported");
        }
        return api;
    }

    private CompletableFuture<ApiVersionsResponseData> versions(KafkaCall call, ApiVersionsRequestData request) {
        ClientConnection.of(call).onApiVersions(call.version());
        ClientConnection.of(call).onSoftware(request.clientSoftwareName());
        boolean isValid = new ApiVersionsRequest(request, call.version()).isValid();
        return CompletableFuture.completedFuture(versions(isValid ? Errors.NONE : Errors.INVALID_REQUEST));
    }

    ApiVersionsResponseData versions(Errors error) {
        ApiVersionsResponseData response = new ApiVersionsResponseData().setErrorCode(error.code());
        for (KafkaApi api : apis.values()) {
            // Older librdkafka stops compressing unless Produce is advertised from version 0. Kafka 4 does the same.
            short min = api.key() == ApiKeys.PRODUCE ? 0 : api.minVersion();
            response.apiKeys()
                    .add(new ApiVersion()
                            .setApiKey(api.key().id)
                            .setMinVersion(min)
                            .setMaxVersion(api.maxVersion()));
        }
        if (error == Errors.NONE) {
            Features.describe(response);
        }
        return response;
    }

    ResponseErrors errors() {
        return errors;
    }
}
