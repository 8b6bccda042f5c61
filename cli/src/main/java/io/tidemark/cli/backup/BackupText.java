// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.backup.catalog.Window;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;

/** Formats times and sizes for the backup commands. */
public final class BackupText {
    private static final DateTimeFormatter MILLISECONDS =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private BackupText() {}

    /** UTC with milliseconds, in a form that the time options accept. */
    public static String time(long epochMs) {
        return MILLISECONDS.format(Instant.ofEpochMilli(epochMs));
    }

    public static String size(long bytes) {
        if (bytes < 1_000_000) {
            return bytes < 1000 ? bytes + " B" : String.format(Locale.ROOT, "%.1f KB", bytes / 1e3);
        }
        return bytes < 1_000_000_000
                ? String.format(Locale.ROOT, "%.1f MB", bytes / 1e6)
                : String.format(Locale.ROOT, "%.2f GB", bytes / 1e9);
    }

    static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    static String window(Window window) {
        return (window.firstMs() == 0 ? "the beginning" : time(window.firstMs())) + " to " + time(window.lastMs());
    }

    static String offsets(long startOffset, long endOffset) {
        return "offsets " + startOffset + " to " + (endOffset - 1);
    }
}
