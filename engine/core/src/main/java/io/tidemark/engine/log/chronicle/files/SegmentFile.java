// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.files;

import io.tidemark.disk.DurableFiles;
import io.tidemark.engine.log.MappedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** Direct access to a segment's file, bypassing the queue: positioned reads, writes and fsync. Thread-safe. */
public final class SegmentFile {
    private final Path path;
    private final int generation;
    private final RunningFsyncs fsyncs = new RunningFsyncs();
    private @Nullable FileChannel channel;
    private MappedFile opened;
    private volatile boolean nameForced;
    private boolean retired;

    public SegmentFile(Path path) {
        this(path, 0);
    }

    /** @param generation how often the segment was rewritten */
    public SegmentFile(Path path, int generation) {
        this.path = path;
        this.generation = generation;
        this.opened = new MappedFile(path, null);
    }

    public int generation() {
        return generation;
    }

    public Path path() {
        return path;
    }

    public synchronized long sizeBytes() throws IOException {
        boolean wasOpen = channel != null;
        try {
            return channel().size();
        } finally {
            releaseUnless(wasOpen);
        }
    }

    /** Reads at a position until the buffer is full or the file ends. */
    public void read(ByteBuffer into, long position) throws IOException {
        FileChannel source = channel();
        long at = position;
        while (into.hasRemaining()) {
            int count = source.read(into, at);
            if (count < 0) {
                return;
            }
            at += count;
        }
    }

    /** Writes all of a buffer at a position; the buffer's position is as before afterwards. */
    public void write(ByteBuffer from, long position) throws IOException {
        FileChannel target = channel();
        int start = from.position();
        try {
            while (from.hasRemaining()) {
                target.write(from, position + from.position() - start);
            }
        } finally {
            from.position(start);
        }
    }

    /** Fsyncs the file, and its directory the first time. Does nothing once retired. */
    public void force() throws IOException {
        boolean first = !nameForced;
        while (true) {
            FileChannel target = channelUnlessRetired();
            if (target == null) {
                return;
            }
            try {
                fsyncs.force(target, first);
                break;
            } catch (ClosedChannelException e) {
                if (e instanceof ClosedByInterruptException) {
                    throw e;
                }
                // The segment was sealed meanwhile; a new channel fsyncs the same file.
            }
        }
        if (first) {
            DurableFiles.forceDirectory(parent());
            nameForced = true;
        }
    }

    private synchronized @Nullable FileChannel channelUnlessRetired() throws IOException {
        return retired ? null : channel();
    }

    /** A read-only mapping, and the file that it shows. */
    public record Mapping(MappedByteBuffer bytes, MappedFile file) {}

    /** Maps a part of the file to read. */
    public synchronized Mapping map(long start, long lengthBytes) throws IOException {
        boolean wasOpen = channel != null;
        try {
            MappedByteBuffer bytes = channel().map(FileChannel.MapMode.READ_ONLY, start, lengthBytes);
            return new Mapping(bytes, opened);
        } finally {
            releaseUnless(wasOpen);
        }
    }

    /** A mapping needs no descriptor, and a reader of many segments must not leave one open for each. */
    private void releaseUnless(boolean wasOpen) throws IOException {
        if (!wasOpen) {
            release();
        }
    }

    private Path parent() {
        Path parent = path.getParent();
        return parent == null ? Path.of("") : parent;
    }

    private synchronized FileChannel channel() throws IOException {
        if (retired) {
            throw new SegmentGoneException(path);
        }
        FileChannel open = channel;
        if (open == null || !open.isOpen()) {
            // In this order, a file that is replaced in between matches no later check.
            opened = MappedFile.at(path);
            open = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
            channel = open;
        }
        return open;
    }

    /** Closes the channel until it is needed again: sealed segments hold no file descriptor. */
    public synchronized void release() throws IOException {
        if (channel != null) {
            fsyncs.closeWhenDone(channel);
            channel = null;
        }
    }

    public synchronized void retire() throws IOException {
        retired = true;
        release();
        fsyncs.closeUnused();
    }
}
