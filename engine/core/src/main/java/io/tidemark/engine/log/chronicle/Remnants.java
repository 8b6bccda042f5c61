// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.LogStore.StoredLog;
import io.tidemark.engine.log.chronicle.files.LogDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The files with a topic's records that no open log reads. They cannot be rewritten, so an erasure deletes them. */
final class Remnants {
    private static final Pattern QUARANTINED = Pattern.compile(".*\\.(damaged|foreign)(-\\d+)?");

    private Remnants() {}

    /**
     * See {@link io.tidemark.engine.log.LogStore#deleteRemnants}. A later file may be the only copy of other records, and whoever made
     * the erasure could not know of it.
     *
     * @param isIntact whether a partition's log is open and needs no repair
     */
    static String delete(Path directory, UUID topicId, long untilMs, IntPredicate isIntact) throws IOException {
        String left = "";
        for (Path path : children(directory)) {
            String name = path.getFileName().toString();
            StoredLog log = LogDirectory.parseAlsoAside(name);
            if (log == null || !log.topicId().equals(topicId)) {
                // A deleted log is renamed first, and then removed in the background.
                left = LogDirectory.isDeleted(name) && name.contains(topicId.toString()) ? name : left;
            } else if (LogDirectory.parse(name) == null) {
                left = deleteIfOlder(path, untilMs) ? left : name;
            } else if (!isIntact.test(log.partition())) {
                left = name;
            } else {
                for (Path file : children(path)) {
                    String own = file.getFileName().toString();
                    if (QUARANTINED.matcher(own).matches() && !deleteIfOlder(file, untilMs)) {
                        left = name + "/" + own;
                    }
                }
            }
        }
        return left;
    }

    static String findUnknown(Path directory, Predicate<UUID> isKnown) throws IOException {
        for (Path path : children(directory)) {
            String name = path.getFileName().toString();
            StoredLog log = LogDirectory.parseAlsoAside(name);
            if (log != null && !isKnown.test(log.topicId())) {
                return name;
            }
        }
        return "";
    }

    /**
     * The rename that quarantines a directory sets its change time. That of a file also changes when the rewrite of a segment deletes its
     * other name, so the quarantine sets its modification time.
     */
    private static boolean deleteIfOlder(Path path, long untilMs) throws IOException {
        String time = Files.isDirectory(path) ? "unix:ctime" : "lastModifiedTime";
        if (((FileTime) Files.getAttribute(path, time)).toMillis() > untilMs) {
            return false;
        }
        try (Stream<Path> all = Files.walk(path)) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        }
        return true;
    }

    private static List<Path> children(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.toList();
        }
    }
}
