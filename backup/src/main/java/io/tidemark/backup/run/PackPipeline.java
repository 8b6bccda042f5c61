// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.format.ChunkCompression;
import io.tidemark.backup.format.PackBuilder;
import io.tidemark.backup.repository.RepositoryWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Encodes chunks on one thread and uploads packs on others, while the caller keeps fetching. At most 16 MiB wait to be
 * encoded and three packs are being uploaded; beyond that, {@link #add} blocks. After a failure it is unusable.
 */
final class PackPipeline implements AutoCloseable {
    private static final int QUEUED_BYTES_MAX = 16 << 20;
    private static final int UPLOADS_MAX = 3;
    private static final long CLOSE_WAIT_S = 10;
    private static final long WAIT_STEP_MS = 200;
    /** A batch beyond this size passes through alone, since each stage holds a copy of it. */
    private static final int LARGE_BYTES = 4 << 20;

    private final RepositoryWriter writer;
    private final ChunkCompression compression;
    private final Runnable whileWaiting;
    private final ExecutorService encoder = pool(1, "tidemark-backup-encode");
    private final ExecutorService uploaders = pool(UPLOADS_MAX, "tidemark-backup-upload");
    private final Deque<Future<Long>> queued = new ArrayDeque<>();
    private long queuedBytes;
    // These three belong to the encoder thread.
    private final PackBuilder builder;
    private final Deque<Future<Pack>> uploads = new ArrayDeque<>();
    private final List<Pack> uploaded = new ArrayList<>();

    PackPipeline(RepositoryWriter writer, ChunkCompression compression, Runnable whileWaiting) {
        this.whileWaiting = whileWaiting;
        this.writer = writer;
        this.compression = compression;
        this.builder = writer.newPackBuilder();
    }

    void add(int timelineId, List<ArrivedBatch> batches, long sizeBytes) {
        queuedBytes += sizeBytes;
        queued.add(encoder.submit(() -> {
            builder.add(timelineId, batches, compression);
            if (builder.sizeBytes() >= RepositoryWriter.PACK_BYTES) {
                closePack();
            }
            return sizeBytes;
        }));
        awaitQueue(sizeBytes > LARGE_BYTES ? 0 : QUEUED_BYTES_MAX);
    }

    /** Waits until every chunk is stored, and returns the packs since the last flush, in order. */
    List<Pack> flush() {
        awaitQueue(0);
        return await(encoder.submit(() -> {
            if (builder.sizeBytes() > 0) {
                closePack();
            }
            awaitUploads(0);
            List<Pack> packs = List.copyOf(uploaded);
            uploaded.clear();
            return packs;
        }));
    }

    @Override
    public void close() {
        encoder.shutdownNow();
        uploaders.shutdownNow();
        try {
            uploaders.awaitTermination(CLOSE_WAIT_S, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void closePack() {
        boolean large = builder.sizeBytes() > RepositoryWriter.PACK_BYTES + LARGE_BYTES;
        awaitUploads(large ? 0 : UPLOADS_MAX - 1);
        List<Chunk> chunks = builder.chunks();
        byte[] content = builder.finish();
        uploads.add(uploaders.submit(() -> writer.writePack(chunks, content)));
        awaitUploads(large ? 0 : UPLOADS_MAX);
    }

    private void awaitQueue(long remainingBytes) {
        while (queuedBytes > remainingBytes) {
            queuedBytes -= await(queued.remove());
        }
    }

    private void awaitUploads(int remaining) {
        while (uploads.size() > remaining) {
            uploaded.add(await(uploads.remove()));
        }
    }

    private <T> T await(Future<T> future) {
        try {
            while (true) {
                try {
                    return future.get(WAIT_STEP_MS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    whileWaiting.run();
                }
            }
        } catch (InterruptedException e) {
            throw StopSignal.interrupted(e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e.getCause());
        }
    }

    private static ExecutorService pool(int threads, String name) {
        return Executors.newFixedThreadPool(threads, task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
    }
}
