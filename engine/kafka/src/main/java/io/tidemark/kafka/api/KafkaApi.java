// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.api;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * One row of the listener's API table.
 *
 * @param maxVersion inclusive
 */
public record KafkaApi(ApiKeys key, short minVersion, short maxVersion, Handler<ApiMessage> handler) {
    /** Serves one API. A connection has one request in flight at a time, except that Produce requests overlap. */
    @FunctionalInterface
    public interface Handler<Q> {
        /**
         * Runs on a network thread and must not block. The future may complete on any thread. If the handler throws or the
         * future fails, every entry of the request gets the error of {@link KafkaErrors#of(Throwable)}.
         */
        CompletableFuture<? extends ApiMessage> handle(KafkaCall call, Q request);
    }

    /** A row whose handler takes the API's generated request class. */
    public static <Q extends ApiMessage> KafkaApi of(
            ApiKeys key, int minVersion, int maxVersion, Class<Q> requestType, Handler<Q> handler) {
        return new KafkaApi(
                key,
                (short) minVersion,
                (short) maxVersion,
                (call, request) -> handler.handle(call, requestType.cast(request)));
    }

    /** Whether the version is in the advertised range. */
    public boolean supports(short version) {
        return version >= minVersion && version <= maxVersion;
    }
}
