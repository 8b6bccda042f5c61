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
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Encodes chunks in parallel, joins them into packs in their order on one thread, and uploads packs on others, while the caller
 * keeps fetching. At most 16 MiB wait for a pack and three packs are being uploaded; beyond that, {@link #add} blocks. After a
 * failure it is unusable.
 */
final class PackPipeline implements AutoCloseable {
    private static final int QUEUED_BYTES_MAX = 16 << 20;
    private static final int UPLOADS_MAX = 3;
    private static final long CLOSE_WAIT_S = 10;
    private static final long WAIT_STEP_MS = 200;
    /** A batch beyond this size passes through alone, since each stage holds a copy of it. */
    private static final int LARGE_BYTES = 4 << 20;

    /** An encoder keeps buffers of up to four times its largest chunk, so only the packer encodes larger ones. */
    private static final int PARALLEL_BYTES_MAX = 2 << 20;
    /** With this, the encoders' buffers take at most an eighth of the heap. */
    private static final long HEAP_BYTES_PER_ENCODER = 32L * PARALLEL_BYTES_MAX;
    /** The queue holds no more full chunks. */
    private static final int ENCODERS_MAX = 16;

    private final RepositoryWriter writer;
    private final ChunkCompression compression;
    private final Runnable whileWaiting;
    private final ExecutorService encoders;
    private final Queue<PackBuilder> idleEncoders = new ConcurrentLinkedQueue<>();
    private final ExecutorService packer = pool(1, "tidemark-backup-pack");
    private final ExecutorService uploaders = pool(UPLOADS_MAX, "tidemark-backup-upload");
    private final Deque<Future<Long>> queued = new ArrayDeque<>();
    private long queuedBytes;
    // These three belong to the packer thread.
    private final PackBuilder builder;
    private final Deque<Future<Pack>> uploads = new ArrayDeque<>();
    private final List<Pack> uploaded = new ArrayList<>();

    PackPipeline(RepositoryWriter writer, ChunkCompression compression, Runnable whileWaiting) {
        Runtime runtime = Runtime.getRuntime();
        this.encoders =
                pool(encoderCount(runtime.availableProcessors(), runtime.maxMemory()), "tidemark-backup-encode");
        this.whileWaiting = whileWaiting;
        this.writer = writer;
        this.compression = compression;
        this.builder = writer.newPackBuilder();
    }

    static int encoderCount(int processors, long heapBytes) {
        return (int) Math.max(1, Math.min(Math.min(processors, ENCODERS_MAX), heapBytes / HEAP_BYTES_PER_ENCODER));
    }

    void add(int timelineId, List<ArrivedBatch> batches, long sizeBytes) {
        Future<Runnable> append = sizeBytes > PARALLEL_BYTES_MAX
                ? CompletableFuture.completedFuture(() -> builder.add(timelineId, batches, compression))
                : encoders.submit(() -> encode(timelineId, batches));
        queuedBytes += sizeBytes;
        queued.add(packer.submit(() -> {
            await(append).run();
            if (builder.sizeBytes() >= RepositoryWriter.PACK_BYTES) {
                closePack();
            }
            return sizeBytes;
        }));
        awaitQueue(sizeBytes > LARGE_BYTES ? 0 : QUEUED_BYTES_MAX);
    }

    /** Returns the step that adds the encoded chunk to the pack. */
    private Runnable encode(int timelineId, List<ArrivedBatch> batches) {
        PackBuilder encoder = Objects.requireNonNullElseGet(idleEncoders.poll(), writer::newPackBuilder);
        encoder.add(timelineId, batches, compression);
        Chunk chunk = encoder.chunks().get(0);
        byte[] stored = encoder.finish();
        idleEncoders.add(encoder);
        return () -> builder.copy(chunk, stored);
    }

    /** Waits until every chunk is stored, and returns the packs since the last flush, in order. */
    List<Pack> flush() {
        awaitQueue(0);
        return await(packer.submit(() -> {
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
        packer.shutdownNow();
        encoders.shutdownNow();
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
