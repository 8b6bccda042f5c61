// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.chronicle.files.LogIdentity;
import io.tidemark.engine.log.chronicle.segment.SegmentCheckpoint;
import io.tidemark.engine.log.chronicle.segment.SegmentFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;

/** Turns the lost part of an older segment into corrupt bytes, so that its checkpoint leads the log on to the later segments. */
final class LostSegments {
    private LostSegments() {}

    /** Extends missing and short files with zeros, and describes each. */
    static List<String> fill(SegmentFiles files, LogIdentity identity, Manifest manifest) throws IOException {
        FoundSegments found = FoundSegments.in(files, manifest);
        List<String> faults = new ArrayList<>();
        // Next to a new file, another generation that may be the only copy would count as replaced.
        if (found.files().isEmpty() || !found.doubtful().isEmpty()) {
            return faults;
        }
        SegmentCheckpoint checkpoints = new SegmentCheckpoint(files, identity);
        NavigableMap<Integer, Manifest.Entry> older =
                manifest.entries().headMap(found.files().lastKey(), false);
        for (Map.Entry<Integer, Manifest.Entry> entry : older.entrySet()) {
            int generation = entry.getValue().generation();
            Path path = files.segment(entry.getKey(), generation);
            long endPosition = checkpoints.endPosition(entry.getKey(), generation);
            if ((Files.exists(path) ? Files.size(path) : 0) < endPosition) {
                try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
                    file.setLength(endPosition + Long.BYTES);
                }
                faults.add("segment " + entry.getKey() + " is missing or too short");
            }
        }
        return faults;
    }
}
