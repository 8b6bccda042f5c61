// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.ClusterCommand.AllocateProducerIds;
import io.tidemark.metadata.command.CommandAnswer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Hands out producer ids from blocks taken from the controller: one command for many ids. It requests the next block
 * when half of one is left, so that producers can start during a quorum outage. Thread-safe.
 */
public final class ProducerIds {
    static final int BLOCK_SIZE = 1_000;
    private static final long TIMEOUT_MS = 10_000;

    private final MetadataClient metadata;
    private final Deque<CompletableFuture<CommandAnswer>> waiting = new ArrayDeque<>();
    private final Deque<Long> blockStarts = new ArrayDeque<>();
    /** Ids that were taken from the first block. */
    private int taken;

    private boolean asking;

    /** Without a block; {@link #prefetch} or the first id requests one. */
    public ProducerIds(MetadataClient metadata) {
        this.metadata = metadata;
    }

    /**
     * Completes with the next id as {@code firstProducerId} of a successful answer, or with the controller's refusal.
     */
    public CompletableFuture<CommandAnswer> next() {
        CompletableFuture<CommandAnswer> future = new CompletableFuture<>();
        synchronized (this) {
            if (blockStarts.isEmpty()) {
                waiting.add(future);
            } else {
                future.complete(take());
            }
        }
        prefetch();
        return future;
    }

    /** The next id, or -1 until a block has arrived. */
    public long poll() {
        long id;
        synchronized (this) {
            id = blockStarts.isEmpty() ? -1 : take().firstProducerId();
        }
        prefetch();
        return id;
    }

    /** Requests a block if few ids are left. After a failure, the next id or call requests it again. */
    public void prefetch() {
        synchronized (this) {
            if (asking || blockStarts.size() * BLOCK_SIZE - taken > BLOCK_SIZE / 2) {
                return;
            }
            asking = true;
        }
        metadata.submit(new AllocateProducerIds(BLOCK_SIZE), TIMEOUT_MS).whenComplete(this::answered);
    }

    private CommandAnswer take() {
        long id = blockStarts.element() + taken++;
        if (taken == BLOCK_SIZE) {
            blockStarts.remove();
            taken = 0;
        }
        return idAnswer(id);
    }

    private void answered(@Nullable CommandAnswer answer, @Nullable Throwable failure) {
        CommandAnswer result = answer == null ? unavailable(failure) : answer;
        List<Runnable> outcomes = new ArrayList<>();
        synchronized (this) {
            asking = false;
            if (result.isOk()) {
                blockStarts.add(result.firstProducerId());
            }
            while (!waiting.isEmpty() && !(result.isOk() && blockStarts.isEmpty())) {
                CompletableFuture<CommandAnswer> future = waiting.remove();
                CommandAnswer outcome = result.isOk() ? take() : result;
                outcomes.add(() -> future.complete(outcome));
            }
        }
        outcomes.forEach(Runnable::run);
        if (result.isOk()) {
            prefetch();
        }
    }

    private static CommandAnswer idAnswer(long producerId) {
        CommandAnswer ok = CommandAnswer.ok(-1);
        return new CommandAnswer(ok.error(), "", -1, -1, null, List.of(), producerId);
    }

    private static CommandAnswer unavailable(@Nullable Throwable failure) {
        return CommandAnswer.failed(
                io.tidemark.v1.ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE,
                "no producer id: " + (failure == null ? "no answer" : failure.getMessage()),
                -1);
    }
}
