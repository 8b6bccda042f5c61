// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer;

import io.tidemark.client.Outcome;
import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientKeys;
import io.tidemark.client.metadata.Lane;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.metadata.Pause;
import io.tidemark.client.metadata.UnaryCall;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ImportRequest;
import io.tidemark.v1.ImportResponse;
import io.tidemark.v1.TransferServiceGrpc;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Runs the import queues on one thread, which starts with the first import, and bounds their memory. Thread-safe. */
final class Imports implements AutoCloseable {
    private static final int CHUNK_OVERHEAD_BYTES = 1_024;
    /** With the least charge for a request, at most 128 calls are open to one broker. */
    private static final int BROKER_WINDOW_BYTES = 4 << 20;

    private static final int REQUEST_MIN_BYTES = 32 << 10;
    private static final int BROKER_TIMEOUT_MAX_MS = 300_000;
    private static final int TICK_MS = 10;

    private final Routes routes;
    private final ClientConfig config;
    private final int memoryBytes;
    private final int requestTimeoutMs;
    private final Semaphore memory;
    private final Semaphore wakeUps = new Semaphore(0);
    private final Thread thread = new Thread(this::run, "tidemark-import");
    private final List<Submission> submitted = new ArrayList<>();
    private boolean closed;

    // Import thread only.
    private final Map<TransferPartition, ImportQueue> queues = new LinkedHashMap<>();
    private final Map<NodeAddress, AtomicLong> inFlightBytes = new HashMap<>();
    private final List<TransferPartition> served = new ArrayList<>();

    private record Submission(TransferPartition partition, List<ImportPiece> pieces) {}

    Imports(Routes routes, ClientConfig config) {
        this.routes = routes;
        this.config = config;
        this.memoryBytes = config.get(ClientKeys.BUFFER_MEMORY);
        this.requestTimeoutMs = config.get(ClientKeys.REQUEST_TIMEOUT_MS);
        this.memory = new Semaphore(memoryBytes, true);
        thread.setDaemon(true);
    }

    CompletableFuture<Long> submit(TransferPartition partition, List<ImportPiece> pieces) {
        int bytes = (int) Math.min(
                memoryBytes,
                CHUNK_OVERHEAD_BYTES
                        + pieces.stream().mapToLong(piece -> piece.sizeBytes).sum());
        try {
            memory.acquire(bytes);
        } catch (InterruptedException e) {
            throw new Pause("import into " + partition, Outcome.NOT_WRITTEN).interrupted();
        }
        CompletableFuture<Long> committed = pieces.get(pieces.size() - 1).committed;
        UnaryCall.whenDone(committed, (end, failure) -> memory.release(bytes));
        synchronized (this) {
            if (closed) {
                memory.release(bytes);
                throw new IllegalStateException("this client is closed");
            }
            submitted.add(new Submission(partition, pieces));
            if (thread.getState() == Thread.State.NEW) {
                thread.start();
            }
        }
        wakeUps.release();
        return committed;
    }

    private void run() {
        try {
            while (takeSubmissions()) {
                long nowMs = MonotonicClock.nowMs();
                queues.values().forEach(queue -> queue.advance(nowMs));
                // Partitions take turns at a broker's window.
                served.forEach(partition -> queues.put(partition, Objects.requireNonNull(queues.remove(partition))));
                served.clear();
                queues.values().removeIf(ImportQueue::isEmpty);
                if (wakeUps.tryAcquire(queues.isEmpty() ? Long.MAX_VALUE : TICK_MS, TimeUnit.MILLISECONDS)) {
                    wakeUps.drainPermits();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            markClosed();
            takeSubmissions();
            queues.values()
                    .forEach(queue -> queue.fail(ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT, "the client was closed"));
        }
    }

    /** Returns whether the client is still open. */
    private synchronized boolean takeSubmissions() {
        for (Submission next : submitted) {
            queues.computeIfAbsent(
                            next.partition,
                            partition -> new ImportQueue(
                                    partition, this::trySend, config.get(ClientKeys.DELIVERY_TIMEOUT_MS)))
                    .add(next.pieces);
        }
        submitted.clear();
        return !closed;
    }

    private @Nullable CompletableFuture<ImportResponse> trySend(TransferPartition partition, ImportPiece piece) {
        NodeAddress node = routes.leaderOf(partition).orElse(null);
        if (node == null) {
            routes.refresh(partition);
            return CompletableFuture.completedFuture(
                    failed(routes.noLeader(partition), "").build());
        }
        AtomicLong used = inFlightBytes.computeIfAbsent(node, unused -> new AtomicLong());
        if (used.get() >= BROKER_WINDOW_BYTES) {
            return null;
        }
        int bytes = Math.max(REQUEST_MIN_BYTES, piece.sizeBytes);
        used.addAndGet(bytes);
        served.add(partition);
        ImportRequest.Builder request = piece.request
                .setTopicId(partition.topicId())
                .setPartition(partition.partition())
                .setOwner(partition.owner())
                .setTimeoutMs(Math.min(requestTimeoutMs, BROKER_TIMEOUT_MAX_MS))
                .clearLeaderEpoch();
        OptionalInt leaderEpoch = routes.leaderEpochOf(partition);
        leaderEpoch.ifPresent(request::setLeaderEpoch);
        CompletableFuture<ImportResponse> attempt = routes.call(
                        node, Lane.PRODUCE, TransferServiceGrpc.getImportMethod(), request.build(), requestTimeoutMs)
                .exceptionally(failure -> failed(CallFault.of(failure), node + " ")
                        .setAppended(true)
                        .build())
                .thenApply(response -> checked(partition, response, leaderEpoch.isPresent()));
        UnaryCall.whenDone(attempt, (response, failure) -> {
            used.addAndGet(-bytes);
            wakeUps.release();
        });
        return attempt;
    }

    /** A restarting broker knows no topics, which is transient while the cluster's metadata has this one. */
    private ImportResponse checked(TransferPartition partition, ImportResponse response, boolean topicIsKnown) {
        if (response.getError() != ErrorCode.ERROR_CODE_UNSPECIFIED) {
            routes.refresh(partition);
        }
        return topicIsKnown && Routes.isMissingTopic(response.getError())
                ? response.toBuilder()
                        .setError(ErrorCode.ERROR_CODE_NOT_LEADER_OR_FOLLOWER)
                        .build()
                : response;
    }

    private static ImportResponse.Builder failed(CallFault fault, String prefix) {
        return ImportResponse.newBuilder().setError(fault.code()).setErrorMessage(prefix + fault.message());
    }

    private synchronized void markClosed() {
        closed = true;
    }

    @Override
    public void close() {
        markClosed();
        wakeUps.release();
        try {
            if (!thread.equals(Thread.currentThread())) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
