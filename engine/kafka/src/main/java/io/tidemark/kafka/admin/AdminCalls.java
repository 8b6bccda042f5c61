// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.admin.AdminBackend;
import io.tidemark.engine.request.admin.AdminRequests;
import io.tidemark.engine.runtime.NamedThreads;
import io.tidemark.kafka.api.Entries;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.api.KafkaErrors;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;

/** Runs admin operations, which may block briefly, off the network threads. Its threads exit when idle. Thread-safe. */
final class AdminCalls {
    private static final int THREADS = 2;
    private static final int QUEUED_MAX = 256;
    private static final int CONCURRENT_ENTRIES = 8;
    /** The heap for the configs of one topic in a response. */
    private static final int DESCRIPTION_BYTES = 4_096;

    private final DataPath path;
    private final AdminBackend backend;
    private final AdminRequests requests;
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(QUEUED_MAX),
            new NamedThreads("tidemark-kafka-admin"),
            (task, pool) -> {
                throw Errors.REQUEST_TIMED_OUT.exception("too many admin requests are pending; retry");
            });

    AdminCalls(BrokerContext broker) {
        path = broker.dataPath();
        backend = broker.admin();
        requests = new AdminRequests(backend);
        threads.allowCoreThreadTimeOut(true);
    }

    AdminRequests requests() {
        return requests;
    }

    boolean hasWithdrawnFrom(PartitionKey key) {
        return path.directory().hasWithdrawnFrom(key);
    }

    ClusterImage image() {
        return path.image().get();
    }

    /** An image with every change that any broker has confirmed so far. It costs one command that changes nothing. */
    CompletableFuture<ClusterImage> currentImage() {
        return backend.submit(new ClusterCommand.ReassignPartitions(List.of()))
                .toCompletableFuture()
                .thenApply(answer -> {
                    if (!answer.isOk()) {
                        throw KafkaErrors.of(answer.error()).exception(answer.message());
                    }
                    return image();
                });
    }

    Authorizer authorizer() {
        return path.authorizer();
    }

    /** Rejects a request whose response would list the configs of too many resources. */
    void limitDescriptions(int count) {
        ControlLimits.check(
                count, (int) (path.memory().limits().messageObjectBytes() / DESCRIPTION_BYTES), "resources");
    }

    /** Skips the operation if its connection has closed. */
    <R> CompletableFuture<R> run(KafkaCall call, Supplier<R> operation) {
        return CompletableFuture.supplyAsync(
                () -> {
                    if (call.hasEnded()) {
                        throw Errors.NETWORK_EXCEPTION.exception();
                    }
                    return operation.get();
                },
                threads);
    }

    <E, R> CompletableFuture<Map<E, R>> each(
            KafkaCall call, Collection<E> entries, Function<E, CompletableFuture<R>> operation) {
        return Entries.run(call, threads, CONCURRENT_ENTRIES, entries, operation);
    }

    /** Changes each resource that the request names once. As in Kafka, one that it names twice is refused. */
    <K, E> CompletableFuture<Map<K, Result>> changeEach(
            KafkaCall call,
            Collection<E> entries,
            Function<E, K> resource,
            Function<E, CompletionStage<Result>> change) {
        Map<K, List<E>> byResource =
                entries.stream().collect(Collectors.groupingBy(resource, LinkedHashMap::new, Collectors.toList()));
        return each(call, byResource.keySet(), key -> {
            List<E> named = byResource.getOrDefault(key, List.of());
            return named.size() == 1
                    ? Result.attempt(Permission.Resource.TOPIC, () -> change.apply(named.get(0)))
                    : CompletableFuture.completedFuture(
                            new Result(Errors.INVALID_REQUEST, "the request names this resource more than once"));
        });
    }
}
