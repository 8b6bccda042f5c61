// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.seam;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Properties;

/**
 * The faults that a node's agent injects. The harness writes them to a file in the node's directory. The agent reads that
 * file, and writes to a second one how many times each fault took effect.
 *
 * @param clockShiftMs offset of the wall clock, in milliseconds
 * @param forceDelayMs added latency of each fsync, in milliseconds
 * @param isLogFailing whether appends to partition logs and their fsyncs fail
 * @param isDiskHung whether appends to partitions' logs and all fsyncs block until this is cleared
 */
public record SeamSettings(long clockShiftMs, long forceDelayMs, boolean isLogFailing, boolean isDiskHung) {
    /** No faults. */
    public static final SeamSettings NONE = new SeamSettings(0, 0, false);

    /** The disk does not respond. */
    public static final SeamSettings HUNG_DISK = new SeamSettings(0, 0, false, true);

    static final String SHIFTED = "shifted-clock-reads";
    static final String SLOWED = "slowed-forces";
    static final String FAILED = "failed-log-uses";
    static final String HUNG = "hung-disk-uses";

    private static final String FILE = "seams";
    private static final String SEEN_FILE = "seams-seen";

    /** Settings with a disk that responds. */
    public SeamSettings(long clockShiftMs, long forceDelayMs, boolean isLogFailing) {
        this(clockShiftMs, forceDelayMs, isLogFailing, false);
    }

    /** Writes the settings into a node's folder, where its agent reads them. */
    public void write(Path folder) throws IOException {
        replace(
                folder.resolve(FILE),
                "clock=" + clockShiftMs + "\nforce=" + forceDelayMs + "\nfail=" + isLogFailing + "\nhang=" + isDiskHung
                        + "\n");
    }

    static SeamSettings read(Path folder) throws IOException {
        Properties values = load(folder.resolve(FILE));
        return new SeamSettings(
                Long.parseLong(values.getProperty("clock", "0")),
                Long.parseLong(values.getProperty("force", "0")),
                Boolean.parseBoolean(values.getProperty("fail", "false")),
                Boolean.parseBoolean(values.getProperty("hang", "false")));
    }

    static void writeSeen(Path folder, String seen) throws IOException {
        replace(folder.resolve(SEEN_FILE), seen);
    }

    /** How often these settings took effect in the node's current incarnation, all kinds together. */
    public long seen(Path folder) throws IOException {
        Properties counts = load(folder.resolve(SEEN_FILE));
        long seen = 0;
        seen += clockShiftMs == 0 ? 0 : Long.parseLong(counts.getProperty(SHIFTED, "0"));
        seen += forceDelayMs == 0 ? 0 : Long.parseLong(counts.getProperty(SLOWED, "0"));
        seen += isLogFailing ? Long.parseLong(counts.getProperty(FAILED, "0")) : 0;
        seen += isDiskHung ? Long.parseLong(counts.getProperty(HUNG, "0")) : 0;
        return seen;
    }

    private static Properties load(Path file) throws IOException {
        Properties values = new Properties();
        try {
            values.load(new StringReader(Files.readString(file)));
        } catch (NoSuchFileException e) {
            return values; // No settings or counts have been written yet.
        }
        return values;
    }

    private static void replace(Path file, String text) throws IOException {
        Path fresh = file.resolveSibling(file.getFileName() + ".tmp");
        Files.writeString(fresh, text);
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }
}
