// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.chronicle.files.CheckedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the producer state up to some offset.
 *
 * @param whole whether it is complete; false if the state below the first batch was unknown
 */
record ProducerSnapshot(ByteBuffer value, boolean whole) {
    /** Builds the file header, which differs for complete and incomplete snapshots. */
    @FunctionalInterface
    interface Head {
        ByteBuffer of(boolean whole);
    }

    void save(Path path, Head head) throws IOException {
        CheckedFile.save(path, head.of(whole), value);
    }

    /** Loads a complete or incomplete snapshot; null if the file is missing, corrupt or has another header. */
    static @Nullable ProducerSnapshot load(Path path, Head head) throws IOException {
        ByteBuffer content = CheckedFile.loadIfPresent(path);
        ByteBuffer value = CheckedFile.behind(content, head.of(true));
        if (value != null) {
            return new ProducerSnapshot(value, true);
        }
        ByteBuffer part = CheckedFile.behind(content, head.of(false));
        return part == null ? null : new ProducerSnapshot(part, false);
    }
}
