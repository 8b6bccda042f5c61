// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.DigestTable;
import io.tidemark.engine.log.KeptDigests;
import io.tidemark.engine.log.Shortage;
import io.tidemark.engine.log.chronicle.files.CheckedFile;
import io.tidemark.engine.log.chronicle.files.LogIdentity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file of a log's {@link KeptDigests}. Its loss fails some retries, but never stops the replica. */
record DigestFile(LogPlace place) implements KeptDigests.Storage {
    private static final Logger LOGGER = LoggerFactory.getLogger(DigestFile.class);
    private static final int MAGIC = 0x544d4431;

    @Override
    public DigestTable load() throws IOException {
        // Most logs have none, and this needs no descriptor.
        if (Files.notExists(path())) {
            return DigestTable.EMPTY;
        }
        ByteBuffer entries = null;
        try {
            entries = CheckedFile.loadBehind(path(), head());
        } catch (IOException unreadable) {
            if (Shortage.caused(unreadable)) {
                throw Shortage.refusal("failed to read " + path(), unreadable);
            }
        }
        if (entries == null) {
            LOGGER.warn(
                    "{}: {} is corrupt or unreadable; retries of deleted batches fail with an unknown outcome",
                    place.name(),
                    path());
            return DigestTable.EMPTY;
        }
        return DigestTable.of(entries);
    }

    @Override
    public boolean save(DigestTable table) {
        try {
            CheckedFile.save(path(), head(), table.encoded());
            return true;
        } catch (IOException failed) {
            LOGGER.warn("{}: failed to save {}; retrying later: {}", place.name(), path(), failed.getMessage());
            return false;
        }
    }

    private Path path() {
        return place.files().directory().resolve("digests");
    }

    private ByteBuffer head() {
        ByteBuffer head = ByteBuffer.allocate(Integer.BYTES + LogIdentity.BYTES).putInt(MAGIC);
        return place.identity().putTo(head).flip();
    }
}
