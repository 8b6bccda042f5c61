// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.space;

import io.tidemark.disk.Descriptors;
import io.tidemark.engine.log.Platform;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The operating system's limits for this process. */
public final class ProcessLimits {
    /** An open log holds four files and four mappings, more if read widely. This leaves half for other uses. */
    private static final int LOG_SHARE = 8;

    private static final Path MAPPINGS_MAX = Path.of("/proc/sys/vm/max_map_count");
    /** Linux's default, which is lower than those of other systems. */
    private static final long USUAL_MAPPINGS = 65_530;

    private static final int NUMBER_BYTES = 32;

    private ProcessLimits() {}

    /** How many logs may hold files at the same time. */
    public static int awakeLogs() {
        return awakeLogs(Descriptors.ofProcess().max(), mappingsMax());
    }

    public static int awakeLogs(long filesMax, long mappingsMax) {
        return (int) Math.max(1, Math.min(filesMax, mappingsMax) / LOG_SHARE);
    }

    static long mappingsMax() {
        if (!Platform.usesLinuxFacilities() || !Files.isReadable(MAPPINGS_MAX)) {
            return USUAL_MAPPINGS;
        }
        // Use one read: the kernel returns the number only once, so reading a byte first would yield one digit.
        try (InputStream in = Files.newInputStream(MAPPINGS_MAX)) {
            return Long.parseLong(new String(in.readNBytes(NUMBER_BYTES), StandardCharsets.US_ASCII).strip());
        } catch (IOException | NumberFormatException unknown) {
            return USUAL_MAPPINGS;
        }
    }
}
