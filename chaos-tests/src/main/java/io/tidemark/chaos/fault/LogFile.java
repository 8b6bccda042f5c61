// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.fault;

import io.tidemark.engine.log.chronicle.LogInspector;
import io.tidemark.engine.log.chronicle.StoredRecord;
import io.tidemark.simulator.history.FaultRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Kinds of files of a topic's logs on one node. */
enum LogFile {
    /** The newest segment of the hottest partition. */
    NEWEST_SEGMENT,
    /** A sealed segment of any partition. */
    OLDER_SEGMENT,
    /** The last segment of any partition but the hottest. */
    OTHER_PARTITION,
    /** A file that saves rescanning a sealed segment: its checkpoint with the index, or a producer state snapshot. */
    CHECKPOINT,
    /** The list of segments. */
    MANIFEST,
    /** The state that survives a restart. */
    MARK;

    private static final String SEGMENT = ".cq4";

    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** All such files, in an order that does not depend on the file system. */
    List<Path> of(Path topics, String topic) throws IOException {
        try (Stream<Path> files = Files.walk(topics)) {
            List<Path> all = files.filter(Files::isRegularFile)
                    .filter(file -> isOf(topic, topics.relativize(file)))
                    .sorted()
                    .toList();
            return all.stream().filter(file -> isMeant(file, topic, all)).toList();
        }
    }

    /** The partition of a file that {@link #of} has returned. */
    static int partitionOf(Path file, String topic) {
        String directory = file.getName(file.getNameCount() - 2).toString();
        return Integer.parseInt(directory.substring(topic.length() + 1, directory.indexOf('.', topic.length())));
    }

    /** The records in a file of a stopped node, before it is corrupted; empty unless it is a segment that has some. */
    static Optional<FaultRecord.Damage> damageOf(int nodeId, Path file, String topic) throws IOException {
        if (!isSegment(file)) {
            return Optional.empty();
        }
        // The name is the segment's number, as seconds since 1970.
        long number = LocalDateTime.parse(
                        file.getFileName().toString(),
                        DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss'P" + SEGMENT + "'", Locale.ROOT))
                .toEpochSecond(ZoneOffset.UTC);
        LongSummaryStatistics offsets = new LongSummaryStatistics();
        try (LogInspector inspector = LogInspector.open(file.resolveSibling(""))) {
            inspector.dump(inspector.logs().get(0), stored -> {
                if (stored.segmentNumber() == number && stored.kind() == StoredRecord.Kind.BATCH) {
                    offsets.accept(stored.baseOffset());
                    offsets.accept(stored.endOffset());
                }
            });
        }
        return offsets.getCount() == 0
                ? Optional.empty()
                : Optional.of(
                        new FaultRecord.Damage(nodeId, partitionOf(file, topic), offsets.getMin(), offsets.getMax()));
    }

    /** Matches the full topic name, which may be a prefix of other topics' names. */
    private static boolean isOf(String topic, Path file) {
        return file.getName(0).toString().matches(Pattern.quote(topic) + "-\\d+\\..*");
    }

    private boolean isMeant(Path file, String topic, List<Path> all) {
        boolean isHottest = partitionOf(file, topic) == 0;
        return switch (this) {
            case NEWEST_SEGMENT -> isHottest && isNewest(file, all);
            case OLDER_SEGMENT -> isSegment(file) && !isNewest(file, all);
            case OTHER_PARTITION -> !isHottest && isNewest(file, all);
            case CHECKPOINT ->
                file.toString().endsWith(".index") || file.toString().endsWith(".state");
            case MANIFEST -> file.endsWith("manifest");
            case MARK -> file.endsWith("mark");
        };
    }

    private static boolean isSegment(Path file) {
        return file.toString().endsWith(SEGMENT);
    }

    private static boolean isNewest(Path file, List<Path> all) {
        return isSegment(file)
                && all.stream()
                        .filter(other -> isSegment(other) && other.equals(file.resolveSibling(other.getFileName())))
                        .noneMatch(other -> other.compareTo(file) > 0);
    }
}
