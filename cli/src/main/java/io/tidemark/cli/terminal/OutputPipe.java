// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Standard output as a pipe on Linux. A write to a pipe succeeds once the kernel has buffered it, so only the pipe's fill level shows
 * whether the reader got it. One thread at a time.
 */
public final class OutputPipe {
    private static final Path OUT = Path.of("/proc/self/fd/1");
    private static final int TYPE_MASK = 0xF000;
    private static final int TYPE_FIFO = 0x1000;
    private static final long PAUSE_MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long FIRST_READ_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Never read or closed. Its {@code available} is the number of bytes in the pipe. */
    private final InputStream level = new FileInputStream(FileDescriptor.out);

    private final Method poll;
    private boolean mayReadAtExit = true;

    /** What became of the bytes in the pipe. */
    public enum Outcome {
        READ,

        /** The reader has ended without them, or the thread was interrupted. */
        UNREAD,

        /** The program that started this one has the other end and has never read, so it may be waiting for the exit. */
        DEFERRED
    }

    private OutputPipe(Method poll) {
        this.poll = poll;
    }

    /** Null unless standard output is a pipe that can be watched. */
    static @Nullable OutputPipe ofProcess() {
        try {
            if (((Integer) Files.getAttribute(OUT, "unix:mode") & TYPE_MASK) != TYPE_FIFO) {
                return null;
            }
            // No public API reports a closed pipe without writing to it.
            Method poll = Class.forName("sun.nio.ch.Net")
                    .getDeclaredMethod("poll", FileDescriptor.class, int.class, long.class);
            poll.setAccessible(true);
            return new OutputPipe(poll);
        } catch (IOException
                | UnsupportedOperationException
                | ReflectiveOperationException
                | InaccessibleObjectException unavailable) {
            return null;
        }
    }

    /** Waits until the pipe is empty, or has lost its reader. */
    public Outcome awaitRead() throws IOException {
        long startNanos = System.nanoTime();
        while (!Thread.currentThread().isInterrupted()) {
            // In this order, because the reader may take the last byte and end between the two calls.
            boolean isClosed = isClosed();
            long waitedNanos = System.nanoTime() - startNanos;
            if (level.available() == 0) {
                mayReadAtExit = false;
                return Outcome.READ;
            } else if (isClosed) {
                break;
            } else if (mayReadAtExit && waitedNanos >= FIRST_READ_NANOS) {
                mayReadAtExit = false;
                if (isReadByAncestor()) {
                    return Outcome.DEFERRED;
                }
            }
            LockSupport.parkNanos(Math.min(waitedNanos / 4, PAUSE_MAX_NANOS));
        }
        return Outcome.UNREAD;
    }

    /** Without any requested event, poll(2) reports only errors. */
    private boolean isClosed() throws IOException {
        try {
            return (Integer) poll.invoke(null, FileDescriptor.out, 0, 0L) != 0;
        } catch (ReflectiveOperationException e) {
            throw new IOException("watch standard output: " + e, e);
        }
    }

    private static boolean isReadByAncestor() throws IOException {
        Path pipe = Files.readSymbolicLink(OUT);
        return Stream.iterate(parentOf(ProcessHandle.current()), Objects::nonNull, OutputPipe::parentOf)
                .anyMatch(process -> reads(process.pid(), pipe));
    }

    private static @Nullable ProcessHandle parentOf(ProcessHandle process) {
        return process.parent().orElse(null);
    }

    private static boolean reads(long pid, Path pipe) {
        try (DirectoryStream<Path> descriptors =
                Files.newDirectoryStream(Path.of("/proc/" + pid + "/fd"), each -> isReadEnd(each, pipe))) {
            return descriptors.iterator().hasNext();
        } catch (IOException | DirectoryIteratorException endedOrForeign) {
            return false;
        }
    }

    private static boolean isReadEnd(Path descriptor, Path pipe) {
        try {
            return Files.readSymbolicLink(descriptor).equals(pipe)
                    && Files.getPosixFilePermissions(descriptor, LinkOption.NOFOLLOW_LINKS)
                            .contains(PosixFilePermission.OWNER_READ);
        } catch (IOException closed) {
            return false;
        }
    }
}
