// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.Responder;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.metadata.control.TopicName;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.IsolationLevel;

/** Steps that the data APIs share. */
final class Calls {
    private Calls() {}

    /** Kafka names a topic once, the engine once per partition. Shortened, an overlong name stays illegal but not costly. */
    static String boundedName(String topic) {
        return topic.length() > TopicName.MAX_LENGTH ? topic.substring(0, TopicName.MAX_LENGTH + 1) : topic;
    }

    static boolean readsCommitted(byte isolationLevel) {
        return isolationLevel == IsolationLevel.READ_COMMITTED.id();
    }

    /** Completes on the connection's thread after the delay, or fails then if the connection has closed. */
    static CompletableFuture<Boolean> after(KafkaCall call, long delayMs) {
        CompletableFuture<Boolean> elapsed = new CompletableFuture<>();
        Future<?> unused = call.executor()
                .schedule(
                        () -> call.hasEnded() ? elapsed.cancel(false) : elapsed.complete(true),
                        delayMs,
                        TimeUnit.MILLISECONDS);
        return elapsed;
    }

    /** Completes the future with the response, or with what {@code refused} makes of a failure of the whole request. */
    static <T> Responder<T> completing(CompletableFuture<T> future, Function<Refusal, T> refused) {
        return new Responder<>() {
            @Override
            public void respond(T response) {
                future.complete(response);
            }

            @Override
            public void fail(String reason, Refusal refusal) {
                future.complete(refused.apply(refusal));
            }
        };
    }
}
