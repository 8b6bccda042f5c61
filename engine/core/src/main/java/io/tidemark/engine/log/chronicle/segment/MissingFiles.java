// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.segment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.List;

/** Compares an open log with its directory, without opening a file. Any thread. */
public final class MissingFiles {
    /** The file that a store keeps beside its logs. If that is gone too, the volume is, and nothing can be copied onto it. */
    public static final String STORE_LOCK = ".lock";

    private MissingFiles() {}

    /** Describes the first file that is missing or shorter than its records; empty if there is none. */
    public static String of(SegmentFiles files, List<SegmentSpan> spans) {
        String fault = among(files, spans);
        return fault.isEmpty() || !Files.exists(files.directory().resolveSibling(STORE_LOCK)) ? "" : fault;
    }

    private static String among(SegmentFiles files, List<SegmentSpan> spans) {
        if (Files.notExists(files.manifest())) {
            return (Files.notExists(files.directory()) ? files.directory() : files.manifest()) + " is missing";
        }
        for (SegmentSpan span : spans) {
            String fault = of(span);
            // A segment is retired before its file is deleted.
            if (!fault.isEmpty() && !span.segment().isRetired()) {
                return fault;
            }
        }
        return "";
    }

    /** Describes what one segment's file lacks; empty if it lacks nothing, or if that cannot be determined. */
    public static String of(SegmentSpan span) {
        Segment segment = span.segment();
        long endPosition = span.isWhole() ? segment.endPosition() : 0;
        try {
            long sizeBytes = Files.size(segment.file().path());
            return sizeBytes >= endPosition
                    ? ""
                    : segment.file().path() + " has " + sizeBytes + " bytes, but its records end at " + endPosition;
        } catch (NoSuchFileException gone) {
            return segment.file().path() + " is missing";
        } catch (IOException unknown) {
            return "";
        }
    }
}
