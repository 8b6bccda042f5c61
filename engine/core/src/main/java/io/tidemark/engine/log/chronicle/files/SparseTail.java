// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.files;

import io.tidemark.engine.log.Platform;
import java.nio.file.Path;
import net.openhft.posix.PosixAPI;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the hole at the end of a sparse file with Linux's {@code lseek}. Unwritten changes in the page cache count as
 * data.
 */
public final class SparseTail {
    private static final Logger LOGGER = LoggerFactory.getLogger(SparseTail.class);

    private static final int READ_ONLY = 0;
    private static final int SEEK_END = 2;
    private static final int SEEK_DATA = 3;
    private static final int SEEK_HOLE = 4;
    /** ENXIO. */
    private static final int NO_MORE_DATA = 6;

    private SparseTail() {}

    /**
     * A position, at or after {@code from}, from which the file holds only zeros. Any failure yields the file's length.
     */
    public static long start(Path file, long from, long fileBytes) {
        if (!Platform.usesLinuxFacilities()) {
            return fileBytes;
        }
        try {
            PosixAPI posix = PosixAPI.posix();
            int descriptor = posix.open(file.toString(), READ_ONLY, 0);
            if (descriptor < 0) {
                return fileBytes;
            }
            try {
                boolean seeks = posix.lseek(descriptor, 0, SEEK_END) == fileBytes;
                return seeks ? lastHole(posix, descriptor, from, fileBytes) : fileBytes;
            } finally {
                posix.close(descriptor);
            }
        } catch (RuntimeException | LinkageError unavailable) {
            LOGGER.debug("Failed to find the holes of {}; reading all of it", file, unavailable);
            return fileBytes;
        }
    }

    private static long lastHole(PosixAPI posix, int descriptor, long from, long fileBytes) {
        long hole = from;
        while (hole < fileBytes) {
            long data = posix.lseek(descriptor, hole, SEEK_DATA);
            if (data < 0) {
                return posix.lastError() == NO_MORE_DATA ? hole : fileBytes;
            }
            long next = posix.lseek(descriptor, data, SEEK_HOLE);
            if (next <= hole) {
                break;
            }
            hole = next;
        }
        return fileBytes;
    }
}
