// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.mapping;

import io.tidemark.engine.log.Platform;
import java.nio.MappedByteBuffer;
import net.openhft.chronicle.core.Jvm;
import net.openhft.posix.PosixAPI;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a file mapping with zero pages. This frees the file's pages and disk blocks at once, like an unmap, but a
 * late reader sees zeros instead of crashing the JVM. The garbage collector unmaps the addresses with the last buffer.
 */
final class ZeroPages {
    private static final Logger LOGGER = LoggerFactory.getLogger(ZeroPages.class);

    private static final int PROT_READ = 1;
    private static final int MAP_PRIVATE = 0x02;
    private static final int MAP_FIXED = 0x10;
    private static final int MAP_ANONYMOUS = 0x20;
    private static final int MAP_NORESERVE = 0x4000;
    private static final int NO_FILE = -1;

    private ZeroPages() {}

    /** The mapping must not be written to. Where replacing is not supported, it stays until it is garbage collected. */
    static void replace(MappedByteBuffer mapping) {
        if (!Platform.usesLinuxFacilities() || mapping.capacity() == 0) {
            return;
        }
        long address = Jvm.address(mapping);
        int flags = MAP_PRIVATE | MAP_FIXED | MAP_ANONYMOUS | MAP_NORESERVE;
        try {
            long at = PosixAPI.posix().mmap(address, mapping.capacity(), PROT_READ, flags, NO_FILE, 0);
            if (at != address) {
                LOGGER.debug(
                        "Failed to release a mapping of {} bytes; leaving it to the garbage collector",
                        mapping.capacity());
            }
        } catch (RuntimeException refused) {
            LOGGER.debug(
                    "Failed to release a mapping of {} bytes; leaving it to the garbage collector",
                    mapping.capacity(),
                    refused);
        }
    }
}
