// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.space;

import io.tidemark.engine.log.Platform;
import io.tidemark.engine.log.Shortage;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import net.openhft.posix.PosixAPI;

/** Reserves disk blocks with Linux's {@code fallocate}. */
public final class PosixSpace implements SpaceSource {
    private static final int READ_WRITE_CREATE = 0x42;
    private static final int PERMISSIONS = 0644;
    private static final int EXTEND = 0;
    private static final int PUNCH_HOLE_KEEP_SIZE = 3;
    private static final int INTERRUPTED = 4;
    private static final int NO_DESCRIPTOR_IN_SYSTEM = 23;
    private static final int NO_DESCRIPTOR = 24;
    private static final int NO_SPACE = 28;
    private static final int NOT_SUPPORTED = 95;
    private static final int NO_QUOTA = 122;
    private static final int PROBE_BYTES = 4096;

    private final PosixAPI posix;

    private PosixSpace(PosixAPI posix) {
        this.posix = posix;
    }

    /** The platform or the file system has no {@code fallocate}. */
    static final class UnsupportedException extends IOException {
        private static final long serialVersionUID = 1;

        UnsupportedException(String message) {
            super(message);
        }
    }

    /**
     * Opens the source for a directory.
     *
     * @throws UnsupportedException if blocks cannot be reserved in the directory
     */
    public static PosixSpace open(Path directory) throws IOException {
        if (!Platform.usesLinuxFacilities()) {
            throw new UnsupportedException("fallocate needs Linux, without -D" + Platform.PORTABLE_PROPERTY + "=true");
        }
        PosixAPI posix = PosixAPI.posix();
        if (posix.getClass().getSimpleName().startsWith("NoOp")) {
            throw new UnsupportedException(
                    "the native POSIX library could not be loaded; is java.io.tmpdir mounted noexec?");
        }
        Shortage.addMessages(
                List.of(posix.strerror(NO_DESCRIPTOR), posix.strerror(NO_DESCRIPTOR_IN_SYSTEM)),
                List.of(posix.strerror(NO_SPACE), posix.strerror(NO_QUOTA)));
        PosixSpace space = new PosixSpace(posix);
        space.probe(directory.resolve(".space-probe"));
        return space;
    }

    private void probe(Path file) throws IOException {
        Files.deleteIfExists(file);
        try {
            if (allocate(file, 0, PROBE_BYTES) && Files.size(file) != PROBE_BYTES) {
                throw new UnsupportedException("fallocate has no effect in " + file.getParent());
            }
        } finally {
            Files.deleteIfExists(file);
        }
    }

    @Override
    public boolean allocate(Path file, long position, long lengthBytes) throws IOException {
        int error = onDescriptor(file, descriptor -> extend(descriptor, position, lengthBytes));
        if (error == NOT_SUPPORTED) {
            throw new UnsupportedException("the file system of " + file.getParent() + " does not support fallocate");
        }
        if (error != 0 && !isWantOfSpace(error)) {
            // A failing disk must not be reported as full.
            throw new IOException("cannot reserve space in " + file + ": errno " + error);
        }
        return error == 0;
    }

    private static boolean isWantOfSpace(int error) {
        return error == NO_SPACE || error == NO_QUOTA;
    }

    /** The error's number; 0 for none. */
    private int extend(int descriptor, long position, long lengthBytes) {
        while (posix.fallocate(descriptor, EXTEND, position, lengthBytes) != 0) {
            int error = posix.lastError();
            if (error != INTERRUPTED) {
                return error;
            }
        }
        return 0;
    }

    @Override
    public void lengthen(Path file, long lengthBytes) throws IOException {
        try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
            if (opened.length() < lengthBytes) {
                opened.setLength(lengthBytes);
            }
        }
    }

    @Override
    public void release(Path file, long position) throws IOException {
        long lengthBytes = Files.size(file) - position;
        if (lengthBytes > 0) {
            onDescriptor(file, fd -> posix.fallocate(fd, PUNCH_HOLE_KEEP_SIZE, position, lengthBytes));
        }
    }

    @Override
    public void populate(long address, long lengthBytes) {
        PageAdvice.populate(address, lengthBytes);
    }

    @Override
    public void depopulate(long address, long lengthBytes) {
        PageAdvice.depopulate(address, lengthBytes);
    }

    @Override
    public void touchAlone(long address, long lengthBytes) {
        PageAdvice.disableReadAhead(address, lengthBytes);
    }

    private int onDescriptor(Path file, java.util.function.IntUnaryOperator call) throws IOException {
        int descriptor = posix.open(file.toString(), READ_WRITE_CREATE, PERMISSIONS);
        if (descriptor < 0) {
            int error = posix.lastError();
            if (isWantOfSpace(error)) {
                return error; // Not even for another file.
            }
            if (error == NO_DESCRIPTOR || error == NO_DESCRIPTOR_IN_SYSTEM) {
                throw new FileSystemException(file.toString(), null, Shortage.NO_DESCRIPTOR);
            }
            throw new IOException("cannot open " + file + ": errno " + error);
        }
        try {
            return call.applyAsInt(descriptor);
        } finally {
            posix.close(descriptor);
        }
    }
}
