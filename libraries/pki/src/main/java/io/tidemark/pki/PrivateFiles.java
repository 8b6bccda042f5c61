// SPDX-License-Identifier: Apache-2.0
package io.tidemark.pki;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;

/** Writes keys and credentials so that no other user, and no reader of a partly written file, ever sees them. */
public final class PrivateFiles {
    private PrivateFiles() {}

    /** Atomically creates or replaces a file with mode 0600, and fsyncs it. A replaced file keeps its owner. */
    public static void write(Path file, String text) throws IOException {
        write(file, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Like {@link #write(Path, String)}, for bytes. */
    public static void write(Path file, byte[] content) throws IOException {
        write(file, content, "rw-------");
    }

    /** Like {@link #write(Path, String)} with mode 0644, for certificates. */
    public static void writePublic(Path file, String text) throws IOException {
        write(file, text.getBytes(StandardCharsets.UTF_8), "rw-r--r--");
    }

    private static void write(Path file, byte[] content, String permissions) throws IOException {
        Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent(), "the root is not a file");
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory);
        }
        boolean isPosix =
                directory.getFileSystem().supportedFileAttributeViews().contains("posix");
        // The JDK creates temporary files with mode 0600, whatever the umask.
        Path temporary = Files.createTempFile(directory, ".", ".tmp");
        try {
            Files.write(temporary, content, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
            if (isPosix) {
                Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString(permissions));
                if (Files.exists(file)) {
                    // When root renews a key, the service user must still be able to read it.
                    Files.setOwner(temporary, Files.getOwner(file));
                }
            }
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
        if (isPosix) {
            try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }
}
