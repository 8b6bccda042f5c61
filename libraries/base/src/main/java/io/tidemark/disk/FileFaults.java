// SPDX-License-Identifier: Apache-2.0
package io.tidemark.disk;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;

/** Explains the failure of an operation in a node's data directory. Java's message is often only the path. */
public final class FileFaults {
    private static final int CAUSES_MAX = 16;
    private static final String DENIED = "Permission denied";
    private static final String READ_ONLY = "Read-only file system";

    private FileFaults() {}

    /** The cause and the remedy if the node may not use a file, and otherwise the failure's message. */
    public static String describe(Throwable failure) {
        return refusal(failure)
                .orElse(
                        failure instanceof FileSystemException file && file.getReason() == null
                                ? failure.getClass().getSimpleName() + ": " + failure.getMessage()
                                : String.valueOf(failure.getMessage()));
    }

    /** The cause and the remedy if the failure comes from a file's permissions or its mount. The data is then intact. */
    public static Optional<String> refusal(Throwable failure) {
        Optional<String> found = Optional.empty();
        Throwable cause = failure;
        for (int i = 0; cause != null && i < CAUSES_MAX && found.isEmpty(); i++, cause = cause.getCause()) {
            if (cause instanceof FileSystemException file) {
                found = refusal(String.valueOf(file.getFile()), reason(file));
            }
        }
        return found;
    }

    /** In English, whatever the locale. Java has no subclass for a read-only file system, and its text is the system's. */
    private static String reason(FileSystemException failure) {
        if (failure instanceof AccessDeniedException) {
            return DENIED;
        }
        String file = failure.getFile();
        return failure.getClass() == FileSystemException.class && file != null && isOnReadOnlyStore(file)
                ? READ_ONLY
                : String.valueOf(failure.getReason());
    }

    private static boolean isOnReadOnlyStore(String file) {
        try {
            Path existing = Path.of(file).toAbsolutePath();
            while (existing != null && !Files.exists(existing)) {
                existing = existing.getParent();
            }
            // Java takes a writable bind mount, as ReadWritePaths makes it, for the read-only store around it.
            return existing != null
                    && !Files.isWritable(existing)
                    && Files.getFileStore(existing).isReadOnly();
        } catch (IOException | InvalidPathException unknown) {
            return false;
        }
    }

    private static Optional<String> refusal(String file, String reason) {
        return switch (reason) {
            case DENIED ->
                Optional.of("permission denied: " + file
                        + "; make log.dirs writable for the node's user or group, for example with 'chown -R'");
            case READ_ONLY ->
                Optional.of("read-only file system: " + file
                        + "; check the mount and the kernel's log, and under systemd add log.dirs to ReadWritePaths");
            default -> Optional.empty();
        };
    }
}
