// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.api;

import io.tidemark.metadata.control.TopicName;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;

/** Kafka requests list many topics or groups where the engine's operations take one. */
public final class Entries {
    private Entries() {}

    /** Runs an operation once for each distinct entry, {@code width} at a time, and stops if the connection closes. */
    public static <E, R> CompletableFuture<Map<E, R>> run(
            KafkaCall call,
            Executor executor,
            int width,
            Collection<E> entries,
            Function<E, CompletableFuture<R>> operation) {
        List<E> distinct = entries.stream().distinct().toList();
        Map<E, CompletableFuture<R>> started = new LinkedHashMap<>();
        CompletableFuture<?> done = CompletableFuture.allOf();
        for (int from = 0; from < distinct.size(); from += width) {
            List<E> slice = distinct.subList(from, Math.min(distinct.size(), from + width));
            done = done.thenComposeAsync(
                    previous -> {
                        if (call.hasEnded()) {
                            throw Errors.NETWORK_EXCEPTION.exception();
                        }
                        return CompletableFuture.allOf(slice.stream()
                                .map(entry -> started.computeIfAbsent(entry, operation))
                                .toArray(CompletableFuture<?>[]::new));
                    },
                    executor);
        }
        return done.thenApplyAsync(
                last -> {
                    Map<E, R> results = new LinkedHashMap<>();
                    started.forEach((entry, result) -> results.put(entry, result.join()));
                    return results;
                },
                call.responseExecutor());
    }

    /** Kafka names a topic once, the engine once per partition. Shortened, an overlong name stays illegal but not costly. */
    public static String boundedName(String topic) {
        return topic.length() > TopicName.MAX_LENGTH ? topic.substring(0, TopicName.MAX_LENGTH + 1) : topic;
    }
}
