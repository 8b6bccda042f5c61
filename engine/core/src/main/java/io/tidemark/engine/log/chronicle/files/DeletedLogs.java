// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.files;

import io.tidemark.disk.DurableFiles;
import io.tidemark.engine.log.Shortage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the directories of deleted logs. Each is renamed at once and emptied in the background, one at a time, so
 * that topic creation does not wait. Thread-safe.
 */
public final class DeletedLogs {
    private static final Logger LOGGER = LoggerFactory.getLogger(DeletedLogs.class);

    private static final long RETRY_MS = 500;

    private final Path directory;
    private final Executor background;
    private final AtomicLong renamed = new AtomicLong();
    /** Number of renames that have been fsynced. Background thread only. */
    private long forced;

    /** @param background must run tasks sequentially */
    public DeletedLogs(Path directory, Executor background) {
        this.directory = directory;
        this.background = background;
    }

    /** Renames the directory and schedules its removal. A power loss may bring the log back as a stray. */
    public void add(Path log) throws IOException {
        addRenamed(Files.move(log, asideOf(log), StandardCopyOption.ATOMIC_MOVE));
    }

    /** Whether a log of this name was deleted so recently that its rename may not be on disk. */
    public static boolean isPending(Path log) {
        return Files.exists(asideOf(log));
    }

    private static Path asideOf(Path log) {
        return log.resolveSibling(LogDirectory.deletedName(log.getFileName().toString()));
    }

    /** Removes a directory that has been renamed, also by an earlier process. */
    public void addRenamed(Path aside) {
        long number = renamed.incrementAndGet();
        background.execute(() -> remove(aside, number));
    }

    private void remove(Path aside, long number) {
        try {
            if (number > forced) {
                // One fsync covers all renames so far: a topic may have thousands of partitions.
                long covered = renamed.get();
                DurableFiles.forceDirectory(directory);
                forced = covered;
            }
            try (var files = Files.newDirectoryStream(aside)) {
                for (Path file : files) {
                    Files.deleteIfExists(file);
                }
            }
            Files.deleteIfExists(aside);
        } catch (IOException e) {
            if (Shortage.caused(e)) {
                CompletableFuture.delayedExecutor(RETRY_MS, TimeUnit.MILLISECONDS, this::executeUnlessClosed)
                        .execute(() -> remove(aside, number));
            } else {
                LOGGER.warn("Failed to delete {}; retrying at the next startup", aside, e);
            }
        }
    }

    private void executeUnlessClosed(Runnable task) {
        try {
            background.execute(task);
        } catch (RejectedExecutionException closed) {
            LOGGER.debug("A deleted log in {} stays until the next startup", directory);
        }
    }
}
