// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.disk.DurableFiles;
import io.tidemark.engine.log.BootId;
import io.tidemark.engine.log.chronicle.files.DeletedLogs;
import io.tidemark.engine.log.chronicle.files.JournalTicket;
import io.tidemark.engine.log.chronicle.files.LogMark;
import io.tidemark.engine.log.chronicle.files.MarkFile;
import io.tidemark.engine.log.chronicle.journal.Journal;
import io.tidemark.engine.log.chronicle.segment.LogView;
import io.tidemark.engine.log.chronicle.segment.Segment;
import io.tidemark.engine.log.chronicle.segment.SegmentFiles;
import io.tidemark.engine.log.chronicle.segment.SegmentSpan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers one log: scans its files, persists the result before changing anything, and then quarantines the files that
 * cannot be part of the log.
 */
record Recovery(
        LogState state,
        int lastNumber,
        NavigableMap<Integer, Manifest.Entry> listed,
        List<Segment> superseded,
        Outcome outcome) {
    private static final Logger LOGGER = LoggerFactory.getLogger(Recovery.class);

    /**
     * The result for the caller.
     *
     * @param clean whether the log is unchanged since a clean close
     * @param damaged whether it is corrupt or has lost fsynced records
     * @param mayLackRecords whether that has cost it records
     * @param detail what was found
     */
    record Outcome(boolean clean, boolean damaged, boolean mayLackRecords, String detail) {}

    /**
     * Recovers a log, or creates it.
     *
     * @param isUnsettled whether this process has closed the log without an fsync
     * @param keeps whether the log keeps corrupt records that have intact ones behind them, instead of ending at the first
     */
    static Recovery run(LogPlace place, Journal journal, boolean isUnsettled, boolean keeps) throws IOException {
        Path directory = place.files().directory();
        boolean isNew = Files.notExists(directory);
        if (isNew) {
            place.space().create(directory, () -> Files.createDirectories(directory));
        }
        // Until its rename is fsynced, a power failure could bring back a deleted log in place of this one.
        boolean defers = isNew && !DeletedLogs.isPending(directory);
        NewLog newLog = defers ? NewLog.begin(place.files()) : NewLog.find(place.files());
        MarkFile markFile = MarkFile.open(place.files().mark());
        try {
            return defers ? create(place, markFile, newLog) : run(place, markFile, newLog, journal, isUnsettled, keeps);
        } catch (IOException | RuntimeException e) {
            markFile.close();
            throw e;
        }
    }

    /** Writes the first files without an fsync. The log has nothing to lose until it reports a flush. */
    private static Recovery create(LogPlace place, MarkFile markFile, NewLog newLog) throws IOException {
        ScannedLog empty = ScannedLog.empty();
        LogState state = new LogState(place, markFile, newLog, empty);
        state.mark(false);
        Manifest manifest = Manifest.of(place.identity(), place.topic(), empty);
        manifest.create(place.files().manifest());
        return new Recovery(
                state, empty.lastNumber(), manifest.entries(), List.of(), new Outcome(true, false, false, ""));
    }

    private static Recovery run(
            LogPlace place, MarkFile markFile, NewLog newLog, Journal journal, boolean isUnsettled, boolean keeps)
            throws IOException {
        SegmentFiles files = place.files();
        LogMark mark = markFile.newest();
        Manifest manifest = Manifest.load(files.manifest(), place.identity());
        files.setForeignAside();
        JournalTicket ticket = mark == null ? JournalTicket.NONE : mark.ticket();
        ScannedLog scanned = scan(place, manifest, mark, newLog, keeps);
        // Within one boot, the segments have everything that the journal had.
        if (mark != null && !LogScan.isSameLife(mark) && journal.hasLost(ticket)) {
            scanned = scanned.lacking("the journal with its last records is missing or corrupt");
        }
        if (scanned.damaged()) {
            // Readers from before the repair may have pinned intact batches behind the corrupt one.
            scanned.view().spans().forEach(span -> span.segment().keepTail());
        }
        boolean hadNothing = mark == null && manifest == null && scanned.lastNumber() < 0;
        boolean clean = hadNothing || scanned.asClosed();
        LogState state = new LogState(place, markFile, newLog, scanned);
        Manifest found = Manifest.of(place.identity(), place.topic(), scanned);
        boolean hasFailed = mark != null && mark.failed();
        if (hasFailed) {
            FailedWriteback.repeat(scanned.view());
        }
        boolean manifestHolds = manifest != null && found.lists(manifest);
        if (hasFailed && manifestHolds) {
            found.save(files.manifest());
        }
        boolean resumes = manifestHolds && resumes(mark, scanned);
        boolean isTailTrusted = clean || (resumes && scanned.betweenAppends());
        state.rollNext(!isTailTrusted || scanned.hasCorruptRanges() || isRollOwed(mark, scanned));
        // The new mark has no ticket. Unless a replay has fsynced the log's entries, that is left to do.
        boolean settles = !ticket.equals(JournalTicket.NONE) && (isUnsettled || journal.hasLost(ticket));
        if (settles) {
            settle(scanned.view(), markFile);
        }
        markOpen(state, markFile, resumes && !settles);
        if (manifest == null) {
            // Before the manifest, so that an open which a shortage interrupts does it again.
            DurableFiles.forceDirectory(parent(files.directory()));
        }
        if (manifest == null || !manifestHolds) {
            // A missing segment that stayed listed would be reported again after the next change.
            found.save(files.manifest());
            manifest = found;
        }
        if (!resumes || newLog.mayBeTorn()) {
            newLog.force(markFile);
        }

        setAside(scanned.leftovers());
        files.deleteOrphans();
        Outcome outcome = new Outcome(clean, scanned.damaged(), scanned.mayLackRecords(), detail(scanned));
        report(place, scanned, outcome);
        List<Segment> superseded = scanned.leftovers().superseded();
        return new Recovery(state, scanned.lastNumber(), manifest.entries(), superseded, outcome);
    }

    private static void settle(LogView view, MarkFile markFile) throws IOException {
        try {
            for (Segment segment : view.unforcedSegments()) {
                segment.force();
                segment.file().release();
            }
        } catch (IOException failed) {
            // The next recovery must write the pages again.
            markFile.noteFailure();
            throw failed;
        }
    }

    private static ScannedLog scan(
            LogPlace place, @Nullable Manifest manifest, @Nullable LogMark mark, NewLog newLog, boolean keeps)
            throws IOException {
        ScannedLog prefix = LogScan.scan(place.files(), place.identity(), manifest, mark, newLog, true);
        if (!keeps || !prefix.damaged() || manifest == null || mark == null) {
            return prefix;
        }
        ScannedLog kept = null;
        boolean usesPrefix = false;
        try {
            kept = LogScan.scanKeeping(place.files(), place.identity(), manifest, mark);
            usesPrefix = kept == null;
        } finally {
            if (!usesPrefix) {
                prefix.retire();
            }
        }
        return kept == null ? prefix : kept;
    }

    /** Reports the corruption that the log has kept, as if a read had met it. Call once the log has its listener. */
    void reportKeptCorruption() {
        state.view().spans().stream()
                .flatMap(span -> span.corruptRanges().stream())
                .findFirst()
                .ifPresent(range -> state.foundDamage(range.describe()));
    }

    /** The mark keeps its flag until it is next written, but any later segment is the one that the flag asked for. */
    private static boolean isRollOwed(@Nullable LogMark mark, ScannedLog scanned) {
        SegmentSpan last = scanned.view().last();
        return mark != null
                && mark.rollNext()
                && (last == null || last.segment().number() <= mark.segmentNumber());
    }

    /** Whether only the process died, and recovery has nothing to repair or remove. */
    private static boolean resumes(@Nullable LogMark mark, ScannedLog scanned) {
        ScannedLog.Leftovers leftovers = scanned.leftovers();
        return mark != null
                && !mark.clean()
                && !mark.failed()
                && mark.bootId() != BootId.UNKNOWN
                && mark.bootId() == BootId.current()
                && !scanned.damaged()
                && scanned.faults().isEmpty()
                && leftovers.superseded().isEmpty()
                && leftovers.dropped().isEmpty()
                && leftovers.unreachable().isEmpty();
    }

    /**
     * Marks the log as open. A log that resumes needs no fsync, because a power cut leaves a mark that it could also
     * have left had the process lived. That mark must not be a clean one, so a clean slot is overwritten only after the
     * other slot is on disk: the last process may have died before its fsync. The same goes for a trim within a segment.
     */
    private static void markOpen(LogState state, MarkFile markFile, boolean resumes) throws IOException {
        if (resumes && markFile.foundClean()) {
            markFile.force();
        }
        state.mark(false);
        LogView view = state.view();
        if (!resumes || view.spans().stream().anyMatch(span -> span.baseOffset() < view.logStartOffset())) {
            markFile.force();
        }
    }

    private static void setAside(ScannedLog.Leftovers leftovers) throws IOException {
        for (Path path : leftovers.unreachable()) {
            SegmentFiles.setAside(path, "damaged");
        }
        for (Path path : leftovers.dropped()) {
            Files.deleteIfExists(path);
        }
        for (Path path : leftovers.shortened()) {
            keep(path);
        }
    }

    /** A second name keeps the records behind the corruption when a truncation or compaction deletes the segment. */
    private static void keep(Path segment) {
        Path kept = segment.resolveSibling(segment.getFileName() + ".damaged");
        try {
            if (Files.notExists(kept)) {
                SegmentFiles.noteQuarantine(segment);
                Files.createLink(kept, segment);
            }
        } catch (IOException | UnsupportedOperationException failed) {
            LOGGER.warn("Failed to quarantine {}; copy it if its records are needed: {}", segment, failed.toString());
        }
    }

    private static String detail(ScannedLog scanned) {
        if (!scanned.damaged()) {
            return "";
        }
        if (scanned.faults().isEmpty() && scanned.hasCorruptRanges()) {
            return "it keeps the records behind its corrupt ones";
        }
        return scanned.faults().isEmpty()
                ? "corruption was detected before the log was last closed"
                : String.join("; ", scanned.faults());
    }

    private static void report(LogPlace place, ScannedLog scanned, Outcome outcome) {
        LogView view = scanned.view();
        if (outcome.damaged()) {
            LOGGER.warn(
                    "{}: the log is corrupt; recovered offsets [{}, {}): {}",
                    place.name(),
                    view.logStartOffset(),
                    view.logEndOffset(),
                    outcome.detail());
        } else if (!outcome.clean()) {
            LOGGER.info(
                    "{}: recovered [{}, {}) after an unclean shutdown",
                    place.name(),
                    view.logStartOffset(),
                    view.logEndOffset());
        }
    }

    private static Path parent(Path directory) {
        Path parent = directory.toAbsolutePath().getParent();
        return parent == null ? directory : parent;
    }
}
