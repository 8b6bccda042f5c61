// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer;

import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Reads stored batches from partition leaders, and imports them at their offsets. Thread-safe. Futures complete on internal
 * threads, so their callbacks must not block, and must not start an import.
 */
public final class TransferClient implements AutoCloseable {
    private final Routes routes;
    private final RawFetches fetches;
    private final Imports imports;
    private final int timeoutMs;

    private TransferClient(ClientConfig config) {
        this.routes = new Routes(config);
        this.fetches = new RawFetches(routes, config.get(ClientKeys.REQUEST_TIMEOUT_MS));
        this.imports = new Imports(routes, config);
        this.timeoutMs = config.get(ClientKeys.DEFAULT_API_TIMEOUT_MS);
    }

    /** Creates a client, which connects on first use. */
    public static TransferClient create(ClientConfig config) {
        return new TransferClient(config);
    }

    /** Creates a reader that tracks positions, retries and reads ahead. */
    public BatchReader reader(ReadLimits limits) {
        return new BatchReader(fetches, limits, timeoutMs);
    }

    /** The same for batches as they are stored: with markers and aborted records, and without commit times. */
    public BatchReader storedReader(ReadLimits limits) {
        return new BatchReader(fetches.stored(), limits, timeoutMs);
    }

    /**
     * Starts one fetch for each leader of the partitions, without blocking or retrying. Earlier positions have priority within
     * the size limit. Partitions whose leader is not known yet get {@link ReadResult.Status#RETRY} at once.
     */
    public List<LeaderFetch> fetch(List<ReadPosition> positions, ReadLimits limits) {
        List<LeaderFetch> started = new ArrayList<>();
        fetches.byLeader(positions).forEach((leader, group) -> started.add(fetches.start(leader, group, limits)));
        return started;
    }

    /**
     * Imports a chunk of any size. Chunks of one partition are pipelined in the order of the calls, and retried without
     * duplicates until they make no progress for {@code delivery.timeout.ms}. Blocks while {@code buffer.memory} is used up.
     *
     * @return the committed end offset, or a {@code TidemarkException}, which also fails the partition's queued chunks
     */
    public CompletableFuture<Long> importChunk(TransferPartition partition, ImportChunk chunk) {
        return imports.submit(partition, ImportPiece.split(chunk));
    }

    /** The log end of a partition that accepts imports, once it is committed: the offset at which to resume. */
    public CompletableFuture<Long> importedEnd(TransferPartition partition) {
        return imports.submit(partition, List.of(ImportPiece.query()));
    }

    /** Fails all imports and fetches in flight. */
    @Override
    public void close() {
        imports.close();
        routes.close();
    }
}
