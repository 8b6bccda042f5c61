// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Identifies the current boot of the kernel. A dead process's writes without an fsync survive only within one boot. */
public final class BootId {
    /** The system reports no boot id. */
    public static final long UNKNOWN = 0;

    /** The file in which Linux publishes the boot id. */
    public static final Path LINUX = Path.of("/proc/sys/kernel/random/boot_id");

    private static volatile long known = UNKNOWN;

    private BootId() {}

    /** A number for this boot; {@link #UNKNOWN} where the system does not report one. */
    public static long current() {
        if (!Platform.usesLinuxFacilities()) {
            return UNKNOWN;
        }
        long id = known;
        if (id == UNKNOWN) {
            id = load();
            known = id;
        }
        return id;
    }

    private static long load() {
        try {
            String text = read(LINUX);
            return text == null ? UNKNOWN : UUID.fromString(text).getMostSignificantBits();
        } catch (IOException | IllegalArgumentException e) {
            return UNKNOWN;
        }
    }

    /** Reads a boot id from {@link #LINUX} or from a saved copy; null if there is none. */
    public static @Nullable String read(Path source) throws IOException {
        if (!Files.isReadable(source) || (source.equals(LINUX) && !Platform.usesLinuxFacilities())) {
            return null;
        }
        String text = Files.readString(source, StandardCharsets.UTF_8).strip();
        return text.isEmpty() ? null : text;
    }
}
