// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.chronicle.segment.SegmentFiles;
import io.tidemark.engine.log.chronicle.space.PortableSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Initializes Chronicle Queue by opening a scratch queue. Otherwise the first append does that on a network thread,
 * which on a busy machine blocks the broker for so long that its peers report it as unreachable.
 */
public final class QueueWarmUp {
    private static final Logger LOG = LoggerFactory.getLogger(QueueWarmUp.class);
    private static final long BLOCK_BYTES = 1 << 20;

    private QueueWarmUp() {}

    /** Creates and deletes {@code warm-up} in the data directory. Returns false if that fails, as on a full disk. */
    public static boolean run(Path dataDirectory) {
        SegmentFiles files = new SegmentFiles(dataDirectory.resolve("warm-up"));
        try {
            Files.createDirectories(files.directory());
            try {
                SegmentWriter.open(files, PortableSpace.bestFor(files.directory()), 0, BLOCK_BYTES)
                        .close();
                return true;
            } finally {
                Files.deleteIfExists(files.queueMetadata());
                Files.delete(files.directory());
            }
        } catch (IOException | RuntimeException failed) {
            LOG.info("Skipped the storage warm-up, so the first write will be slow: {}", failed.toString());
            return false;
        }
    }
}
