// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.source;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.source.BackupSource.Position;
import io.tidemark.backup.source.BackupSource.Read;
import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.metadata.UnaryCall;
import io.tidemark.client.transfer.LeaderFetch;
import io.tidemark.client.transfer.RawBatches;
import io.tidemark.client.transfer.ReadLimits;
import io.tidemark.client.transfer.ReadPosition;
import io.tidemark.client.transfer.ReadResult;
import io.tidemark.client.transfer.TransferClient;
import io.tidemark.client.transfer.TransferPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Fetches from all leaders at once. A slow fetch stays in flight across calls, so it delays only its own partitions. */
final class LeaderReads implements AutoCloseable {
    private static final int CHUNK_BYTES = 1 << 20;
    private static final int FETCHES_PER_BROKER = 3;
    private static final long WAIT_MS = 100;

    private final TransferClient client;
    private final List<LeaderFetch> fetches = new ArrayList<>();
    private final Set<Position> inFlight = new HashSet<>();
    private final Semaphore completions = new Semaphore(0);

    LeaderReads(TransferClient client) {
        this.client = client;
    }

    Map<Position, Read> read(List<Position> positions, int maxBytes, int brokerCount) {
        if (fetches.size() < FETCHES_PER_BROKER * brokerCount) {
            List<Position> idle = positions.stream()
                    .filter(position -> !inFlight.contains(position))
                    .toList();
            inFlight.addAll(idle);
            ReadLimits limits = new ReadLimits(0, Math.max(1, maxBytes / brokerCount), CHUNK_BYTES);
            for (LeaderFetch fetch :
                    client.fetch(idle.stream().map(LeaderReads::toClient).toList(), limits)) {
                fetches.add(fetch);
                UnaryCall.whenDone(fetch.results(), (results, failure) -> completions.release());
            }
        }
        Map<Position, Read> reads = new LinkedHashMap<>();
        if (awaitCompletion()) {
            for (Iterator<LeaderFetch> all = fetches.iterator(); all.hasNext(); ) {
                CompletableFuture<List<ReadResult>> results = all.next().results();
                if (results.isDone()) {
                    all.remove();
                    results.join().forEach(result -> reads.put(fromClient(result.from()), toRead(result)));
                }
            }
        }
        inFlight.removeAll(reads.keySet());
        return reads;
    }

    @Override
    public void close() {
        client.close();
    }

    private boolean awaitCompletion() {
        completions.drainPermits();
        try {
            return fetches.stream().anyMatch(fetch -> fetch.results().isDone())
                    || completions.tryAcquire(WAIT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BackupException(BackupException.Kind.INTERRUPTED, "The backup was interrupted.", e);
        }
    }

    private static Read toRead(ReadResult result) {
        return switch (result.status()) {
            case OK -> records(result);
            case DIVERGED -> new BackupSource.Diverged();
            case OUT_OF_RANGE ->
                result.from().offset() < result.logStartOffset() ? records(result) : new BackupSource.Diverged();
            case RETRY, TOPIC_GONE, FAILED ->
                new BackupSource.Unavailable(
                        result.message(),
                        CallFault.isAccessFailure(result.response().getError()));
        };
    }

    private static Read records(ReadResult result) {
        RawBatches raw = result.batches();
        Iterator<Long> times = raw.arrivalTimesMs().iterator();
        List<ArrivedBatch> batches = new ArrayList<>();
        raw.split().forEach(batch -> batches.add(new ArrivedBatch(batch, times.next())));
        return new BackupSource.Records(
                batches,
                result.logStartOffset(),
                result.lastStableOffset(),
                result.cleanedEndOffset(),
                raw.approximateEndOffset(),
                result.committedUntilMs(),
                result.compactedEndOffset(),
                result.status() == ReadResult.Status.OK ? result.session() : null);
    }

    private static ReadPosition toClient(Position position) {
        return new ReadPosition(
                new TransferPartition(position.topic(), TopicIds.bytes(position.topicId()), position.partition()),
                position.offset(),
                position.lastLeaderEpoch());
    }

    private static Position fromClient(ReadPosition position) {
        TransferPartition partition = position.partition();
        return new Position(
                TopicIds.of(partition.topicId()),
                partition.topic(),
                partition.partition(),
                position.offset(),
                position.lastEpoch());
    }
}
