// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.health;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Overwrites and fsyncs one byte in the data directory, on its own thread. This shows whether the disk responds while the
 * broker has nothing to append, as is the case after a demotion.
 */
public final class DiskProbe {
    private static final Logger LOG = LoggerFactory.getLogger(DiskProbe.class);

    private final Path file;
    private final ExecutorService thread;

    /** A probe of this directory. */
    public DiskProbe(Path dataDirectory, ThreadFactory threads) {
        this.file = dataDirectory.resolve("disk-probe");
        this.thread = Executors.newSingleThreadExecutor(threads);
    }

    /** Starts one write, after another check that may block on the disk. The caller starts the next only after this one is done. */
    public synchronized Future<?> start(Runnable check) {
        if (thread.isShutdown()) {
            return CompletableFuture.completedFuture(null);
        }
        return thread.submit(() -> {
            check.run();
            write();
        });
    }

    private void write() {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.allocate(1), 0);
            channel.force(false);
        } catch (IOException failed) {
            // A disk that returns an error does not hang. Full and failing disks are handled per partition.
            LOG.debug("Failed to write {}", file, failed);
        }
    }

    /** Stops the thread, waiting at most a second for a write in flight. */
    public synchronized void stop() throws InterruptedException {
        thread.shutdown();
        if (!thread.awaitTermination(1, TimeUnit.SECONDS)) {
            LOG.warn("A write to {} has not returned; stopping anyway", file);
        }
    }
}
