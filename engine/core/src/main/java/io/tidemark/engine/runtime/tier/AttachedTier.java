// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.tier;

import io.tidemark.engine.tier.Garbage;
import io.tidemark.engine.tier.IndexCache;
import io.tidemark.engine.tier.StoredCopy;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierStore;
import io.tidemark.engine.tier.TierTree;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.TierContent;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A broker's store, with the threads and memory that use it. Thread-safe. */
public final class AttachedTier {
    private static final Logger LOG = LoggerFactory.getLogger(AttachedTier.class);
    private static final int INDEX_FRACTION = 4;
    private static final int KIB = 1024;

    final GuardedStore store;
    final TierSetup setup;
    final IndexCache indexes;
    final TierTree tree;

    /** The {@link Garbage#hold} of the partitions that this broker leads. */
    final Map<PartitionKey, String> holds = new ConcurrentHashMap<>();

    final DeletionFailures failures = new DeletionFailures();

    private final BlockCache blocks;
    private final int uploadKiB;
    private final Semaphore freeUploadKiB;

    AttachedTier(TierStore raw, TierSetup setup, TierBroker broker) {
        long readBytes = setup.sizes().readBytes();
        this.store = new GuardedStore(raw);
        this.setup = setup;
        this.indexes = new IndexCache(readBytes / INDEX_FRACTION);
        this.tree = new TierTree(store, indexes);
        this.blocks = new BlockCache(
                tree,
                setup.reads(),
                readBytes - readBytes / INDEX_FRACTION,
                setup.sizes().blockBytes(),
                broker::monotonicMs);
        this.uploadKiB =
                (int) Math.min(Integer.MAX_VALUE, Math.max(1, setup.sizes().uploadBytes() / KIB));
        this.freeUploadKiB = new Semaphore(uploadKiB, true);
    }

    public TierStore store() {
        return store;
    }

    public BlockCache blocks() {
        return blocks;
    }

    /** Runs one step of a job on an upload thread, and hands its result to the receiver. */
    public void run(TierJob job, Consumer<TierJob.Step> receiver) {
        try {
            setup.uploads().execute(() -> receiver.accept(attempt(job)));
        } catch (RejectedExecutionException stopping) {
            receiver.accept(new TierJob.Failed(stopping));
        }
    }

    private TierJob.Step attempt(TierJob job) {
        try {
            return job.step(this);
        } catch (TierException | IOException | RuntimeException failed) {
            return new TierJob.Failed(failed);
        }
    }

    /** Verifies objects within the memory for uploads. Blocks. */
    public StoredCopy.Result verify(TierContent content, long fromOffset, long toOffset, boolean readsBlocks)
            throws TierException {
        Runnable release = holdForUpload(readsBlocks ? setup.sizes().objectBytes() : 0);
        try {
            return new StoredCopy(store, readsBlocks).verify(content, fromOffset, toOffset);
        } finally {
            release.run();
        }
    }

    /** Waits for the memory of an object, and returns what releases it. An object beyond the budget goes alone. */
    Runnable holdForUpload(int bytes) {
        int kib = Math.min(uploadKiB, bytes / KIB + 1);
        freeUploadKiB.acquireUninterruptibly(kib);
        return () -> freeUploadKiB.release(kib);
    }

    long uploadBytes() {
        return (long) KIB * (uploadKiB - freeUploadKiB.availablePermits());
    }

    void close() {
        store.close();
        List<ExecutorService> threads = List.of(setup.uploads(), setup.reads(), setup.sweeps());
        threads.forEach(ExecutorService::shutdown);
        try {
            for (ExecutorService each : threads) {
                if (!each.awaitTermination(2, TimeUnit.SECONDS)) {
                    LOG.warn("Timed out waiting for a call to the tier's store to end");
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
