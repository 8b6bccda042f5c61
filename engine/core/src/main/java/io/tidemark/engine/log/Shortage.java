// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import io.tidemark.disk.Descriptors;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a lack of file descriptors, memory mappings or room for another file from a failing disk. These errors come from opening,
 * creating or mapping a file, never from a write or an fsync, so nothing was lost and the operation can be repeated. Thread-safe.
 */
public final class Shortage {
    /** The C library's text for EMFILE, which also starts that for ENFILE. */
    public static final String NO_DESCRIPTOR = "Too many open files";

    private static final Logger LOG = LoggerFactory.getLogger(Shortage.class);

    private static final Set<String> OF_PROCESS =
            new CopyOnWriteArraySet<>(List.of(NO_DESCRIPTOR, "No file descriptors available", "Map failed"));
    private static final Set<String> OF_VOLUME =
            new CopyOnWriteArraySet<>(List.of("No space left on device", "quota exceeded", "Quota exceeded"));

    private static final int CAUSES_MAX = 16;
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static volatile long nextWarningNanos = System.nanoTime();

    private Shortage() {}

    /** Adds the C library's messages for these errors in the process's locale, because Java reports no error numbers. */
    public static void addMessages(List<String> noDescriptor, List<String> noSpace) {
        noDescriptor.stream().filter(text -> !text.isBlank()).forEach(OF_PROCESS::add);
        noSpace.stream().filter(text -> !text.isBlank()).forEach(OF_VOLUME::add);
    }

    /** Whether the operation failed for a shortage, a full disk included, and has left its log usable. */
    public static boolean caused(Throwable failure) {
        return caused(failure, true);
    }

    /** Whether the process lacked descriptors or mappings. Unlike disk space, those can return before the broker serves. */
    public static boolean isOfProcess(Throwable failure) {
        return caused(failure, false);
    }

    private static boolean caused(Throwable failure, boolean countsVolume) {
        Throwable cause = failure;
        for (int i = 0; cause != null && i < CAUSES_MAX && !(cause instanceof LogFailedException); i++) {
            if (countsVolume
                    && (cause instanceof DiskFullException || (isOfOpening(cause) && mentions(cause, OF_VOLUME)))) {
                return true;
            }
            // Without the native library, a translated message is not known.
            if (mentions(cause, OF_PROCESS) || (isOfOpening(cause) && !Descriptors.areAvailable())) {
                warn(cause);
                return true;
            }
            cause = cause.getCause();
        }
        return false;
    }

    /** The subclasses of {@link FileSystemException} have other causes, such as a missing file. */
    private static boolean isOfOpening(Throwable failure) {
        return failure.getClass() == FileSystemException.class || failure instanceof FileNotFoundException;
    }

    private static boolean mentions(Throwable failure, Set<String> texts) {
        return texts.stream().anyMatch(String.valueOf(failure.getMessage())::contains);
    }

    /** The refusal of a change, which callers retry as they do on a full disk. */
    public static DiskFullException refusal(String what, Throwable cause) {
        DiskFullException refusal = new DiskFullException(what + ": " + cause.getMessage());
        refusal.initCause(cause);
        return refusal;
    }

    /** Call before code that may hide the cause of a failed open, or leak what it has opened until then. */
    public static void requireDescriptors() throws IOException {
        if (!Descriptors.areAvailable()) {
            throw new IOException(NO_DESCRIPTOR);
        }
    }

    private static void warn(Throwable cause) {
        long nowNanos = System.nanoTime();
        if (nowNanos - nextWarningNanos >= 0) {
            nextWarningNanos = nowNanos + WARNING_INTERVAL_NANOS;
            LOG.warn(
                    "Out of file descriptors or memory mappings ({}): logs refuse what needs another file until one is"
                            + " free. Raise ulimit -n or vm.max_map_count",
                    cause.getMessage());
        }
    }
}
