// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.files;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the newest {@link LogMark} in one of two slots, so that a torn write leaves the other. Opens its file when it
 * is needed. Thread-safe.
 */
public final class MarkFile implements Closeable {
    private static final int SLOT_BYTES = 512;

    private final Path path;
    private final RunningFsyncs fsyncs = new RunningFsyncs();
    private @Nullable FileChannel channel;
    private @Nullable LogMark newest;
    private long sequence;
    private boolean foundClean;
    private boolean hasFailed;
    private boolean closed;

    private MarkFile(Path path) {
        this.path = path;
    }

    /** Reads the newest mark without modifying the file; null if there is none. */
    public static @Nullable LogMark read(Path path) throws IOException {
        if (Files.notExists(path)) {
            return null;
        }
        try (MarkFile file = new MarkFile(path)) {
            file.channel = FileChannel.open(path, StandardOpenOption.READ);
            file.load(0);
            file.load(1);
            return file.newest();
        }
    }

    public static MarkFile open(Path path) throws IOException {
        MarkFile file = new MarkFile(path);
        file.load(0);
        file.load(1);
        return file;
    }

    private synchronized void load(int slot) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(LogMark.BYTES);
        channel().read(bytes, (long) slot * SLOT_BYTES);
        LogMark mark = LogMark.decode(bytes.flip());
        foundClean |= mark != null && mark.clean();
        if (mark != null && LogMark.sequence(bytes) > sequence) {
            newest = mark;
            sequence = LogMark.sequence(bytes);
        }
    }

    private synchronized FileChannel channel() throws IOException {
        if (closed) {
            throw new ClosedChannelException();
        }
        FileChannel open = channel;
        if (open == null || !open.isOpen()) {
            open = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
            channel = open;
        }
        return open;
    }

    /** Opens the file now, so that a write before the next {@link #rest} needs no descriptor. */
    public void reopen() throws IOException {
        channel();
    }

    /** Whether either slot recorded a clean shutdown when the file was opened. */
    public synchronized boolean foundClean() {
        return foundClean;
    }

    /** The newest intact mark; null if there is none. */
    public synchronized @Nullable LogMark newest() {
        return newest;
    }

    /**
     * Writes a mark. It survives a process crash at once, and a power loss after {@link #force}. A failed write is
     * retried in the same slot, so the previous mark stays intact.
     */
    public synchronized void write(LogMark given) throws IOException {
        LogMark mark = hasFailed ? given.afterFailure() : given;
        long next = sequence + 1;
        ByteBuffer bytes = mark.encode(next);
        long slot = next & 1;
        FileChannel target = channel();
        while (bytes.hasRemaining()) {
            target.write(bytes, slot * SLOT_BYTES + bytes.position());
        }
        sequence = next;
        newest = mark;
    }

    /** Records in this and every later mark that the log has failed. Only a recovery in the same boot needs that, so it is not fsynced. */
    public synchronized void noteFailure() throws IOException {
        hasFailed = true;
        if (newest != null) {
            write(newest);
        }
    }

    public void force() throws IOException {
        while (true) {
            FileChannel target = channel();
            try {
                fsyncs.force(target, true);
                return;
            } catch (ClosedChannelException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                // The channel was closed meanwhile; a new one fsyncs the same file.
            }
        }
    }

    /** Closes the file until it is next needed. */
    public synchronized void rest() throws IOException {
        if (channel != null) {
            fsyncs.closeWhenDone(channel);
            channel = null;
        }
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        rest();
        fsyncs.closeUnused();
    }
}
