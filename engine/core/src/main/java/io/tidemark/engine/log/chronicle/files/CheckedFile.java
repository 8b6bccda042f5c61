// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.files;

import io.tidemark.disk.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Small files that are replaced atomically and end with a CRC-32C. */
public final class CheckedFile {
    /** Suffix of a file that is still being written. */
    public static final String FRESH_SUFFIX = ".new";

    private CheckedFile() {}

    /** Writes and fsyncs a new file, renames it over the old one, and fsyncs the directory. */
    public static void save(Path path, ByteBuffer content) throws IOException {
        save(path, ByteBuffer.allocate(0), content);
    }

    /** Like {@link #save(Path, ByteBuffer)}, with a header that identifies the content. */
    public static void save(Path path, ByteBuffer head, ByteBuffer content) throws IOException {
        try (Writer writer = new Writer(path)) {
            writer.put(head).put(content).commit();
        }
    }

    /** Writes a file that does not exist yet, without an fsync. A crash may leave it incomplete. */
    public static void create(Path path, ByteBuffer content) throws IOException {
        ByteBuffer all = ByteBuffer.allocate(content.remaining() + Integer.BYTES);
        all.put(content.duplicate()).putInt(checksum(content));
        Files.write(path, all.array(), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    }

    /** Returns the content; null if the file is truncated or corrupt. */
    public static @Nullable ByteBuffer load(Path path) throws IOException {
        ByteBuffer all = ByteBuffer.wrap(Files.readAllBytes(path));
        int contentBytes = all.capacity() - Integer.BYTES;
        if (contentBytes < Integer.BYTES) {
            return null;
        }
        ByteBuffer content = all.slice(0, contentBytes);
        return all.getInt(contentBytes) == checksum(content) ? content : null;
    }

    /** Returns the content after the header; null if the header differs or the file is corrupt or missing. */
    public static @Nullable ByteBuffer loadBehind(Path path, ByteBuffer head) throws IOException {
        return behind(loadIfPresent(path), head);
    }

    /** Returns the content; null if the file is corrupt or missing. */
    public static @Nullable ByteBuffer loadIfPresent(Path path) throws IOException {
        try {
            return load(path);
        } catch (NoSuchFileException gone) {
            return null;
        }
    }

    /** Returns a file's content after the header; null if the header differs. */
    public static @Nullable ByteBuffer behind(@Nullable ByteBuffer all, ByteBuffer head) {
        int headBytes = head.remaining();
        boolean isMeant = all != null
                && all.remaining() >= headBytes
                && all.slice(0, headBytes).equals(head);
        return isMeant && all != null ? all.position(headBytes).slice() : null;
    }

    private static int checksum(ByteBuffer content) {
        CRC32C crc = new CRC32C();
        crc.update(content.duplicate());
        return (int) crc.getValue();
    }

    /**
     * Writes one file sequentially, big endian. Only {@link #commit} replaces the old file. Single-threaded, and a
     * thread may use only one writer at a time.
     */
    public static final class Writer implements Closeable {
        private static final int CHUNK_BYTES = 32 << 10;

        /** A per-thread buffer, so that saving a large index does not need a second copy of it in memory. */
        private static final ThreadLocal<ByteBuffer> CHUNK =
                ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(CHUNK_BYTES));

        private final Path path;
        private final Path fresh;
        private final FileChannel channel;
        private final ByteBuffer chunk = CHUNK.get().clear();
        private final CRC32C crc = new CRC32C();

        public Writer(Path path) throws IOException {
            this.path = path;
            this.fresh = path.resolveSibling(path.getFileName() + FRESH_SUFFIX);
            // Do not truncate: the file's blocks may have been preallocated.
            this.channel = FileChannel.open(fresh, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        }

        public Writer putByte(int value) throws IOException {
            room(Byte.BYTES).put((byte) value);
            return this;
        }

        public Writer putInt(int value) throws IOException {
            room(Integer.BYTES).putInt(value);
            return this;
        }

        public Writer putLong(long value) throws IOException {
            room(Long.BYTES).putLong(value);
            return this;
        }

        /** Writes the buffer's remaining bytes without changing its position. */
        public Writer put(ByteBuffer content) throws IOException {
            ByteBuffer from = content.duplicate();
            int limit = from.limit();
            while (from.position() < limit) {
                ByteBuffer to = room(1);
                from.limit(Math.min(limit, from.position() + to.remaining()));
                to.put(from);
            }
            return this;
        }

        private ByteBuffer room(int bytes) throws IOException {
            if (chunk.remaining() < bytes) {
                drain();
            }
            return chunk;
        }

        private void drain() throws IOException {
            chunk.flip();
            crc.update(chunk);
            writeAll();
        }

        private void writeAll() throws IOException {
            chunk.rewind();
            while (chunk.hasRemaining()) {
                channel.write(chunk);
            }
            chunk.clear();
        }

        /** Appends the checksum, fsyncs the file and renames it over the old one. */
        public void commit() throws IOException {
            drain();
            chunk.putInt((int) crc.getValue()).flip();
            writeAll();
            channel.truncate(channel.position());
            channel.force(true);
            channel.close();
            Files.move(fresh, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            Path parent = path.getParent();
            if (parent != null) {
                DurableFiles.forceDirectory(parent);
            }
        }

        /** Deletes an uncommitted file, since a full disk needs its blocks. */
        @Override
        public void close() throws IOException {
            if (channel.isOpen()) {
                channel.close();
                Files.deleteIfExists(fresh);
            }
        }
    }
}
