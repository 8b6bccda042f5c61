// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.journal;

import com.sun.nio.file.ExtendedOpenOption;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The journal's file: two copies of the header, and a ring of frames. One thread at a time. */
final class RingFile implements Closeable {
    private static final Logger LOGGER = LoggerFactory.getLogger(RingFile.class);
    private static final int RING_START = 2 * Frames.BLOCK_BYTES;

    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Path path;
    private final FileChannel channel;
    private final ByteBuffer block = Frames.allocate(Frames.BLOCK_BYTES);
    private long ringBytes;
    private long checkedNanos = System.nanoTime();

    private RingFile(Path path, FileChannel channel) throws IOException {
        this.path = path;
        this.channel = channel;
        ringBytes = Math.max(0, channel.size() - RING_START) & -Frames.MAX_BYTES;
    }

    static RingFile forReplay(Path path) throws IOException {
        return new RingFile(path, FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    /**
     * Creates the file if it is missing. Frames are never read before the next start, so they bypass the page cache where the file
     * system allows it. Their buffers must come from {@link Frames#allocate}.
     */
    static RingFile forWriting(Path path) throws IOException {
        Set<OpenOption> options = new HashSet<>(List.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE));
        try {
            if (Frames.BLOCK_BYTES
                            % Files.getFileStore(path.toAbsolutePath().getParent())
                                    .getBlockSize()
                    == 0) {
                options.add(ExtendedOpenOption.DIRECT);
                return new RingFile(path, FileChannel.open(path, options));
            }
        } catch (IOException | UnsupportedOperationException refused) {
            LOGGER.debug("{} is written through the page cache", path, refused);
            options.remove(ExtendedOpenOption.DIRECT);
        }
        return new RingFile(path, FileChannel.open(path, options));
    }

    /** A write to an open file succeeds even after its deletion. Looks once a second. */
    void requireLinked() throws IOException {
        if (System.nanoTime() - checkedNanos >= CHECK_NANOS) {
            checkedNanos = System.nanoTime();
            if (Files.size(path) < RING_START + ringBytes) {
                throw new IOException(path + " has been truncated");
            }
        }
    }

    /** Null if neither copy is intact. */
    @Nullable
    JournalHeader readHeader() throws IOException {
        for (int at = 0; at < RING_START; at += Frames.BLOCK_BYTES) {
            readAt(block.clear(), at);
            JournalHeader header = JournalHeader.of(block);
            if (header != null) {
                return header;
            }
        }
        return null;
    }

    /** Fsyncs one copy before it touches the other. */
    void writeHeader(JournalHeader header) throws IOException {
        header.putTo(block.clear());
        for (int at = 0; at < RING_START; at += Frames.BLOCK_BYTES) {
            writeAt(block.clear(), at);
            channel.force(false);
        }
    }

    /** How much of the ring the file has. */
    long ringBytes() {
        return ringBytes;
    }

    /** Writes the next blocks once, because an fsync of blocks that are overwritten changes no metadata. */
    void grow(ByteBuffer scratch) throws IOException {
        writeAt(zeroed(scratch), RING_START + ringBytes);
        channel.force(false);
        ringBytes += scratch.limit();
    }

    static ByteBuffer zeroed(ByteBuffer scratch) {
        scratch.clear();
        while (scratch.hasRemaining()) {
            scratch.putLong(0);
        }
        return scratch.flip();
    }

    /** Gives back the ring's blocks. */
    void shrink() throws IOException {
        channel.truncate(RING_START);
        ringBytes = 0;
    }

    /** Writes and fsyncs a frame, which may wrap around the ring's end. */
    void write(ByteBuffer frame, long position, long capacity) throws IOException {
        int first = (int) Math.min(frame.limit(), capacity - position % capacity);
        writeAt(frame.slice(0, first), RING_START + position % capacity);
        writeAt(frame.slice(first, frame.limit() - first), RING_START);
        channel.force(false);
    }

    /** Fills a buffer up to its limit. What the file lacks is read as zeros. */
    void read(ByteBuffer into, long position, long capacity) throws IOException {
        int first = (int) Math.min(into.limit(), capacity - position % capacity);
        readAt(into.slice(0, first), RING_START + position % capacity);
        readAt(into.slice(first, into.limit() - first), RING_START);
    }

    private void writeAt(ByteBuffer bytes, long at) throws IOException {
        while (bytes.hasRemaining()) {
            channel.write(bytes, at + bytes.position());
        }
    }

    private void readAt(ByteBuffer into, long at) throws IOException {
        while (into.hasRemaining() && at + into.position() < channel.size()) {
            channel.read(into, at + into.position());
        }
        while (into.hasRemaining()) {
            into.put((byte) 0);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
