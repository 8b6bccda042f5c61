// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.metadata.image.PartitionKey;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers high watermarks in a file, so that a restarted node does not begin at its log start. Only hints: a lost or old
 * file costs nothing but time. Thread-safe; {@link #write} by one thread.
 *
 * <pre>
 * tidemark-high-watermarks 1
 * TOPIC_ID PARTITION HIGH_WATERMARK
 * </pre>
 */
final class HighWatermarkHints {
    private static final Logger LOG = LoggerFactory.getLogger(HighWatermarkHints.class);
    private static final String HEADER = "tidemark-high-watermarks 1";

    private final HintFile file;
    private final Map<PartitionKey, Long> hints = new ConcurrentHashMap<>();
    private volatile boolean changed;

    private HighWatermarkHints(HintFile file) {
        this.file = file;
    }

    /** Loads the hints; empty if there are none or they are unreadable. */
    static HighWatermarkHints load(HintFile file) {
        HighWatermarkHints loaded = new HighWatermarkHints(file);
        try {
            List<String> lines = file.read().lines().toList();
            if (!lines.isEmpty()) {
                loaded.parse(lines);
            }
        } catch (IOException | IllegalArgumentException damaged) {
            LOG.warn("Ignoring the high watermark checkpoint: {} is not readable ({})", file, damaged.getMessage());
        }
        return loaded;
    }

    private void parse(List<String> lines) {
        if (!lines.get(0).equals(HEADER)) {
            throw new IllegalArgumentException("unknown format");
        }
        for (String line : lines.subList(1, lines.size())) {
            String[] fields = line.split(" ", -1);
            if (fields.length != 3) {
                throw new IllegalArgumentException("incomplete line");
            }
            hints.put(
                    new PartitionKey(UUID.fromString(fields[0]), Integer.parseInt(fields[1])),
                    Long.parseLong(fields[2]));
        }
    }

    /**
     * Returns the hint for a log that was just opened; 0 if there is none. A hint above the log end is lowered on disk
     * at once, or the next start would treat the records that replace the lost ones as committed.
     */
    long hint(PartitionKey key, long logEndOffset) {
        long hint = hints.getOrDefault(key, 0L);
        if (hint > logEndOffset) {
            publish(key, logEndOffset);
        }
        return hint;
    }

    /**
     * Records a high watermark. A decrease, from truncation after an unclean election, is written at once: after a
     * crash the old value would mark the records that replace the lost ones as committed.
     */
    void publish(PartitionKey key, long highWatermark) {
        Long before = hints.put(key, highWatermark);
        changed = true;
        if (before != null && highWatermark < before) {
            writeNow();
        }
    }

    boolean isAbove(PartitionKey key, long offset) {
        return hints.getOrDefault(key, 0L) > offset;
    }

    /** The partitions that had committed records here, in order. */
    List<PartitionKey> withRecords() {
        return hints.keySet().stream().filter(key -> isAbove(key, 0)).sorted().toList();
    }

    private void writeNow() {
        try {
            write();
        } catch (IOException failed) {
            LOG.warn("Failed to checkpoint high watermarks: {}", failed.getMessage());
        }
    }

    /** Clears all hints and writes the file at once. */
    void forgetAll() {
        hints.clear();
        changed = true;
        writeNow();
    }

    void forget(PartitionKey key) {
        hints.remove(key);
        changed = true;
    }

    /** Forgets the hints of other partitions, such as those that were deleted after the last checkpoint. */
    void retain(Predicate<PartitionKey> mayExist) {
        if (hints.keySet().removeIf(mayExist.negate())) {
            changed = true;
        }
    }

    /** Rewrites the file if a hint has changed. */
    synchronized void write() throws IOException {
        if (!changed) {
            return;
        }
        changed = false;
        StringBuilder text = new StringBuilder(HEADER).append('\n');
        new TreeMap<>(hints).forEach((key, highWatermark) -> text.append(key.topicId())
                .append(' ')
                .append(key.partition())
                .append(' ')
                .append(highWatermark)
                .append('\n'));
        try {
            file.write(text.toString());
        } catch (IOException failed) {
            changed = true;
            throw failed;
        }
    }
}
