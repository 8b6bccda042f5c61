// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.Shortage;
import io.tidemark.engine.log.chronicle.space.SpaceSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Preallocates disk blocks for one log on a background thread, one request at a time. Best effort. Thread-safe. */
final class SpaceAhead {
    private static final Logger LOGGER = LoggerFactory.getLogger(SpaceAhead.class);

    private final SpaceSource source;
    private final Executor thread;
    private final Map<Path, Long> allocatedTo = new HashMap<>();
    /** Held during an allocation, which changes the file's length. */
    private final Object fileEnd = new Object();

    private boolean busy;

    SpaceAhead(SpaceSource source, Executor thread) {
        this.source = source;
        this.thread = thread;
    }

    /** Starts an allocation, unless one is in flight. */
    synchronized void request(Path file, long position, long lengthBytes) {
        if (busy) {
            return;
        }
        busy = true;
        try {
            thread.execute(() -> allocate(file, position, lengthBytes));
        } catch (RejectedExecutionException closing) {
            busy = false;
        }
    }

    private void allocate(Path file, long position, long lengthBytes) {
        boolean given = false;
        try {
            synchronized (fileEnd) {
                given = source.allocate(file, position, lengthBytes);
            }
        } catch (IOException | RuntimeException e) {
            if (!Shortage.caused(e)) {
                LOGGER.warn("Failed to preallocate disk space for {}", file, e);
            }
        } finally {
            done(file, given ? position + lengthBytes : 0);
        }
    }

    private synchronized void done(Path file, long reached) {
        busy = false;
        if (reached > 0) {
            allocatedTo.merge(file, reached, Math::max);
        }
        notifyAll();
    }

    /** Extends a file to at least this length. Waits for a running allocation, but not for a queued one. */
    void lengthen(Path file, long lengthBytes) throws IOException {
        synchronized (fileEnd) {
            source.lengthen(file, lengthBytes);
        }
    }

    /** Returns and forgets how far the file has been preallocated; 0 if it has not. */
    synchronized long take(Path file) {
        Long reached = allocatedTo.remove(file);
        return reached == null ? 0 : reached;
    }

    /** Deletes a preallocated, unused file, so that it is not mistaken for a segment without a first record. */
    synchronized void discard(Path unused) throws IOException {
        await();
        if (allocatedTo.remove(unused) != null && isBlank(unused)) {
            Files.deleteIfExists(unused);
        }
    }

    /** A safety check: a file that has been written to is never deleted. */
    private static boolean isBlank(Path file) throws IOException {
        ByteBuffer first = ByteBuffer.allocate(Long.BYTES);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            channel.read(first);
        } catch (IOException failed) {
            if (!Shortage.caused(failed)) {
                throw failed;
            }
            // The caller is about to free descriptors. The next segment uses the file, or recovery deletes it.
            return false;
        }
        return first.getLong(0) == 0;
    }

    /** Waits until no allocation is in flight. */
    synchronized void await() {
        boolean interrupted = false;
        while (busy) {
            try {
                wait();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
