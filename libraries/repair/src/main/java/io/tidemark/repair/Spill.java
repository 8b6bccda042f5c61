// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Entries in a temporary file, which are written first and then read any number of times. The file has no name once it is open. */
final class Spill implements AutoCloseable {
    private static final int BUFFER_BYTES = 32 << 10;
    private static final int SMALL_BYTES = 512;

    private final FileChannel file;
    private final DataOutputStream out;
    private long entries;

    interface Writer {
        void write(DataOutputStream out) throws IOException;
    }

    interface Reader {
        /** Reads one entry, and returns whether to continue. */
        boolean read(DataInputStream in) throws IOException;
    }

    Spill() {
        try {
            file = FileChannel.open(
                    Files.createTempFile("tidemark-repair", null),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        } catch (IOException e) {
            throw failed(e);
        }
        out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES));
    }

    void add(Writer entry) {
        try {
            entry.write(out);
            entries++;
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /** Writes what is still buffered, so that a full disk shows now. */
    void flush() {
        try {
            out.flush();
        } catch (IOException e) {
            throw failed(e);
        }
    }

    void read(Reader entry) {
        flush();
        try {
            DataInputStream in = new DataInputStream(
                    new BufferedInputStream(Channels.newInputStream(file.position(0)), BUFFER_BYTES));
            long left = entries;
            while (left > 0 && entry.read(in)) {
                left--;
            }
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /** Where the next entry begins. */
    long position() {
        flush();
        try {
            return file.size();
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /** Reads one small entry, and returns the reader's result. */
    boolean readAt(long position, Reader entry) {
        flush();
        try {
            return entry.read(new DataInputStream(
                    new BufferedInputStream(Channels.newInputStream(file.position(position)), SMALL_BYTES)));
        } catch (IOException e) {
            throw failed(e);
        }
    }

    static void writeBytes(DataOutputStream out, @Nullable ByteBuffer bytes) throws IOException {
        out.writeInt(bytes == null ? -1 : bytes.remaining());
        if (bytes != null) {
            byte[] copy = new byte[bytes.remaining()];
            bytes.get(bytes.position(), copy);
            out.write(copy);
        }
    }

    static byte @Nullable [] readBytes(DataInputStream in) throws IOException {
        int length = in.readInt();
        byte[] bytes = length < 0 ? null : new byte[length];
        if (bytes != null) {
            in.readFully(bytes);
        }
        return bytes;
    }

    static ByteBuffer readBuffer(DataInputStream in) throws IOException {
        return ByteBuffer.wrap(Objects.requireNonNull(readBytes(in)));
    }

    private static RepairException failed(IOException e) {
        return new RepairException("cannot keep the affected keys in a temporary file in "
                + System.getProperty("java.io.tmpdir") + ": " + e
                + "; make room there, or set TIDEMARK_JVM_OPTIONS=-Djava.io.tmpdir=DIR, and run the command again");
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException e) {
            throw failed(e);
        }
    }
}
