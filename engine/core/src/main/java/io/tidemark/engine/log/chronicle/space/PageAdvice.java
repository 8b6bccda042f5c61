// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.space;

import io.tidemark.engine.log.Platform;
import net.openhft.chronicle.core.OS;
import net.openhft.posix.PosixAPI;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the kernel how the pages of a mapping will be used. Does nothing where {@code madvise} is unsupported. */
public final class PageAdvice {
    private static final Logger LOGGER = LoggerFactory.getLogger(PageAdvice.class);

    private static final int MADV_RANDOM = 1;
    private static final int MADV_WILLNEED = 3;
    private static final int MADV_DONTNEED = 4;
    /** Linux 5.14 and newer. */
    private static final int MADV_POPULATE_WRITE = 23;

    private PageAdvice() {}

    /** In a sparse file, read-ahead fills the page cache with zeros. */
    public static void disableReadAhead(long address, long lengthBytes) {
        advise(address, lengthBytes, MADV_RANDOM);
    }

    /** Starts to read a part of a mapping, which without read-ahead would be read page by page. */
    public static void prefetch(long address, long lengthBytes) {
        long intoPage = address % OS.pageSize();
        advise(address - intoPage, lengthBytes + intoPage, MADV_WILLNEED);
    }

    static void populate(long address, long lengthBytes) {
        advise(address, lengthBytes, MADV_POPULATE_WRITE);
    }

    static void depopulate(long address, long lengthBytes) {
        advise(address, lengthBytes, MADV_DONTNEED);
    }

    private static void advise(long address, long lengthBytes, int advice) {
        if (!Platform.usesLinuxFacilities()) {
            return;
        }
        try {
            PosixAPI.posix().madvise(address, lengthBytes, advice);
        } catch (RuntimeException refused) {
            LOGGER.debug("madvise {} failed for {} bytes", advice, lengthBytes, refused);
        }
    }
}
