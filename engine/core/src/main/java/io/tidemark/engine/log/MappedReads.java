// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Supplier;

/**
 * Runs code that touches a log's mapped files. If a page is unreadable or its file has shrunk, the JVM continues with garbage and
 * throws an {@link InternalError} later, in whatever the thread runs then. These methods take that error before they return or
 * throw, and report it as an I/O error in place of any result or exception that the garbage caused.
 *
 * <p>The code must not publish what it reads, and must copy bytes before it checksums or decompresses them, because a fault in
 * native code ends the process.
 */
public final class MappedReads {
    private MappedReads() {}

    /** An access with a result. */
    @FunctionalInterface
    public interface Read<T> {
        /** Touches the mapping. */
        T get() throws IOException;
    }

    /** An access without a result. */
    @FunctionalInterface
    public interface Action {
        /** Touches the mapping. */
        void run() throws IOException;
    }

    /** Returns the result. A {@link LogSlice} is closed if a fault voids it. */
    public static <T> T get(Read<T> read) throws IOException {
        T result = null;
        try {
            try {
                result = read.get();
                return result;
            } finally {
                Platform.throwPendingFault();
            }
        } catch (InternalError fault) {
            if (result instanceof LogSlice slice) {
                slice.close();
            }
            throw new IOException("the log's files cannot be read: " + fault.getMessage(), fault);
        }
    }

    /** As {@link #get}, without a result. */
    public static void run(Action action) throws IOException {
        get(() -> {
            action.run();
            return true;
        });
    }

    /** As {@link #get}, but throws an {@link UncheckedIOException}. */
    public static <T> T getUnchecked(Supplier<T> read) {
        try {
            return get(read::get);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** As {@link #run}, but throws an {@link UncheckedIOException}. */
    public static void runUnchecked(Action action) {
        try {
            run(action);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
