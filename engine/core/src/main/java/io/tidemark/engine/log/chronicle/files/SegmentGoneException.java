// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.files;

import java.io.IOException;
import java.nio.file.Path;

/** A reader has reached a segment that was dropped. It retries with the log's current view. */
public final class SegmentGoneException extends IOException {
    private static final long serialVersionUID = 1L;

    public SegmentGoneException(Path path) {
        super("segment " + path.getFileName() + " was deleted or closed");
    }
}
