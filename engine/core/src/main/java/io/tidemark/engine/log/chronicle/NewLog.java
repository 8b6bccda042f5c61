// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.disk.DurableFiles;
import io.tidemark.engine.log.BootId;
import io.tidemark.engine.log.chronicle.files.MarkFile;
import io.tidemark.engine.log.chronicle.segment.SegmentFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;

/**
 * The fsyncs that the creation of a log has deferred. Until they are done, an empty file named after the boot tells the next
 * process to do them, and tells a recovery in another boot that the mark and the manifest may never have reached the disk.
 * Thread-safe.
 */
final class NewLog {
    private static final String SUFFIX = ".unflushed";

    private final SegmentFiles files;
    /** Empty once the log is on disk. */
    private volatile List<Path> notices;

    private NewLog(SegmentFiles files, List<Path> notices) {
        this.files = files;
        this.notices = notices;
    }

    /** Call before any other file of the log is created. */
    static NewLog begin(SegmentFiles files) throws IOException {
        return new NewLog(files, List.of(Files.createFile(noticeOfThisBoot(files))));
    }

    static NewLog find(SegmentFiles files) throws IOException {
        return new NewLog(files, files.withSuffix(SUFFIX));
    }

    private static Path noticeOfThisBoot(SegmentFiles files) {
        return files.directory().resolve(Long.toHexString(BootId.current()) + SUFFIX);
    }

    boolean isPending() {
        return !notices.isEmpty();
    }

    /** Whether the machine may have restarted before the log's first files were fsynced. */
    boolean mayBeTorn() {
        return isPending() && (BootId.current() == BootId.UNKNOWN || !notices.contains(noticeOfThisBoot(files)));
    }

    /** Fsyncs the mark, the manifest and the directory entries that lead to them, unless that has been done. */
    synchronized void force(MarkFile mark) throws IOException {
        if (!isPending()) {
            return;
        }
        mark.force();
        try (FileChannel manifest = FileChannel.open(files.manifest(), StandardOpenOption.WRITE)) {
            manifest.force(true);
        }
        DurableFiles.forceDirectory(files.directory());
        DurableFiles.forceDirectory(
                Objects.requireNonNull(files.directory().toAbsolutePath().getParent()));
        for (Path notice : notices) {
            Files.deleteIfExists(notice);
        }
        notices = List.of();
    }
}
