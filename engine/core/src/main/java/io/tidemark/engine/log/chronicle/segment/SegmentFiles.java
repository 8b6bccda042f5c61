// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.segment;

import io.tidemark.engine.log.chronicle.files.CheckedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Names and places of one log's files. */
public record SegmentFiles(Path directory) {
    private static final Logger LOGGER = LoggerFactory.getLogger(SegmentFiles.class);
    private static final String SEGMENT_SUFFIX = ".cq4";
    private static final String CLEANED_SUFFIX = ".cleaned";
    private static final Pattern CLEANED = Pattern.compile("(.{16})-([0-9]{1,9})\\.cleaned");
    private static final String CHECKPOINT_SUFFIX = ".index";
    private static final String FOLD_SUFFIX = ".state";
    private static final String BASE_SUFFIX = ".base";
    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss'P'", Locale.ROOT);

    public Path segment(int number) {
        return segment(number, 0);
    }

    /** The file of a segment that has been rewritten {@code generation} times. */
    public Path segment(int number, int generation) {
        return directory.resolve(name(number, generation) + (generation == 0 ? SEGMENT_SUFFIX : CLEANED_SUFFIX));
    }

    public Path checkpoint(int number) {
        return checkpoint(number, 0);
    }

    public Path checkpoint(int number, int generation) {
        return directory.resolve(name(number, generation) + CHECKPOINT_SUFFIX);
    }

    /** The producer state snapshot at the end of a segment. */
    public Path fold(Segment segment) {
        return directory.resolve(name(segment.number(), segment.generation()) + FOLD_SUFFIX);
    }

    public Path foldOf(int number) {
        return directory.resolve(name(number, 0) + FOLD_SUFFIX);
    }

    /** The producer state snapshot of all batches below an offset. */
    public Path base(long offset) {
        return directory.resolve(offset + BASE_SUFFIX);
    }

    /** All base snapshots, including unfinished ones left by a crash. */
    public List<Path> bases() throws IOException {
        List<Path> bases = withSuffix(BASE_SUFFIX);
        bases.addAll(withSuffix(BASE_SUFFIX + CheckedFile.FRESH_SUFFIX));
        return bases;
    }

    public Path manifest() {
        return directory.resolve("manifest");
    }

    public Path mark() {
        return directory.resolve("mark");
    }

    public Path queueMetadata() {
        return directory.resolve("metadata.cq4t");
    }

    private static String name(int number, int generation) {
        String name = NAME.format(LocalDateTime.ofEpochSecond(number, 0, ZoneOffset.UTC));
        return generation == 0 ? name : name + "-" + generation;
    }

    /** Segment files by number. */
    public NavigableMap<Integer, Path> segments() throws IOException {
        NavigableMap<Integer, Path> found = new TreeMap<>();
        for (Path path : withSuffix(SEGMENT_SUFFIX)) {
            int number = numberOf(path);
            if (number >= 0) {
                found.put(number, path);
            }
        }
        return found;
    }

    /** Rewritten segment files by number and generation. */
    public NavigableMap<Integer, NavigableMap<Integer, Path>> cleaned() throws IOException {
        NavigableMap<Integer, NavigableMap<Integer, Path>> found = new TreeMap<>();
        for (Path path : withSuffix(CLEANED_SUFFIX)) {
            Matcher matcher = CLEANED.matcher(path.getFileName().toString());
            int number = matcher.matches() ? numberOf(matcher.group(1)) : -1;
            if (number >= 0) {
                found.computeIfAbsent(number, any -> new TreeMap<>()).put(Integer.parseInt(matcher.group(2)), path);
            }
        }
        return found;
    }

    /** Quarantines files that the queue would mistake for segments. */
    public void setForeignAside() throws IOException {
        for (Path path : withSuffix(SEGMENT_SUFFIX)) {
            if (numberOf(path) < 0) {
                setAside(path, "foreign");
            }
        }
    }

    /** The segment files that recovery has quarantined. */
    public List<Path> quarantined() throws IOException {
        return withSuffix("").stream()
                .filter(path -> path.getFileName().toString().contains(".damaged"))
                .sorted()
                .toList();
    }

    /** Deletes unfinished files, and the checkpoints and snapshots of missing segments, whose numbers may be reused. */
    public void deleteOrphans() throws IOException {
        for (Path path : withSuffix("")) {
            String file = path.getFileName().toString();
            if (file.endsWith(CheckedFile.FRESH_SUFFIX)
                    || isOrphan(file, CHECKPOINT_SUFFIX)
                    || isOrphan(file, FOLD_SUFFIX)) {
                Files.delete(path);
            }
        }
    }

    private boolean isOrphan(String file, String suffix) {
        if (!file.endsWith(suffix)) {
            return false;
        }
        String name = file.substring(0, file.length() - suffix.length());
        return Files.notExists(directory.resolve(name + SEGMENT_SUFFIX))
                && Files.notExists(directory.resolve(name + CLEANED_SUFFIX));
    }

    public List<Path> withSuffix(String suffix) throws IOException {
        List<Path> paths = new ArrayList<>();
        try (var stream =
                Files.newDirectoryStream(directory, path -> path.toString().endsWith(suffix))) {
            stream.forEach(paths::add);
        }
        return paths;
    }

    private static int numberOf(Path path) {
        String file = path.getFileName().toString();
        return numberOf(file.substring(0, file.length() - SEGMENT_SUFFIX.length()));
    }

    private static int numberOf(String name) {
        try {
            LocalDateTime time = LocalDateTime.parse(name, NAME);
            long number = time.toEpochSecond(ZoneOffset.UTC);
            return number >= 0 && number < Integer.MAX_VALUE ? (int) number : -1;
        } catch (DateTimeException notOurs) {
            return -1;
        }
    }

    /** Renames a file so that it is kept but no longer part of the log. */
    public static Path setAside(Path path, String why) throws IOException {
        Path target = path.resolveSibling(path.getFileName() + "." + why);
        for (int i = 1; Files.exists(target); i++) {
            target = path.resolveSibling(path.getFileName() + "." + why + "-" + i);
        }
        noteQuarantine(path);
        return Files.move(path, target, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Call before a file is quarantined. An erasure deletes only those whose modification time precedes it. */
    public static void noteQuarantine(Path path) {
        try {
            Files.setLastModifiedTime(path, FileTime.fromMillis(System.currentTimeMillis()));
        } catch (IOException failed) {
            LOGGER.warn(
                    "Failed to set the time of {}, so a pending erasure may delete it: {}", path, failed.toString());
        }
    }
}
