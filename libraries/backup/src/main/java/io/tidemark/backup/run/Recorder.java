// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import io.tidemark.backup.capture.Capture;
import io.tidemark.backup.capture.PartitionCapture;
import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.MissedTopic;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.format.Change;
import io.tidemark.backup.format.Index;
import io.tidemark.backup.repository.GroupSnapshotWriter;
import io.tidemark.backup.repository.RepositoryWriter;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.Names;
import io.tidemark.warning.WarningCode;
import io.tidemark.warning.Warnings;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Passes captured batches to the packs, commits them, and keeps the counters. */
final class Recorder implements Capture.Output, AutoCloseable {
    private static final long SNAPSHOT_POLL_MS = 10;

    private final RepositoryWriter writer;
    private final PackPipeline pipeline;
    private final GroupSnapshotWriter groups;
    private final BackupOptions options;
    private final Outages outages;
    private final OpenChunks chunks = new OpenChunks(this::addChunk);
    private boolean joinsReads;
    private int uncommittedChunks;
    private long records;
    private long readBytes;
    private long storedBytes;
    private long commits;
    private long gaps;
    private long lastRestorableMs;

    Recorder(RepositoryWriter writer, BackupOptions options, Outages outages) {
        this.writer = writer;
        this.pipeline = new PackPipeline(writer, options.compression, outages::deliver);
        this.groups = new GroupSnapshotWriter(
                writer, message -> options.listener.onFinding(WarningCode.GROUP_SNAPSHOT_FAILED.of(message)));
        this.options = options;
        this.outages = outages;
        this.lastRestorableMs = restorableMs(writer.state().toCatalog());
    }

    @Override
    public void store(int timelineId, List<ArrivedBatch> batches) {
        records += batches.stream()
                .mapToLong(each -> RecordBatch.count(each.batch()))
                .sum();
        readBytes += OpenChunks.sizeBytes(batches);
        groups.add(timelineId, batches);
        if (joinsReads) {
            chunks.add(timelineId, batches);
        } else {
            addChunk(timelineId, batches);
        }
    }

    /** From now on, partitions are read whenever they have a record. */
    void joinReads() {
        joinsReads = true;
    }

    private void addChunk(int timelineId, List<ArrivedBatch> batches) {
        uncommittedChunks++;
        pipeline.add(timelineId, batches, OpenChunks.sizeBytes(batches));
    }

    @Override
    public void onFinding(PlanWarning finding) {
        if (Warnings.isError(finding)) {
            gaps++;
        }
        options.listener.onFinding(finding);
    }

    /** Whether a commit is needed to bound the index entries in memory. */
    boolean isFull(Capture capture) {
        return uncommittedChunks + capture.uncommittedLogStarts() >= Index.ENTRIES_TARGET / 2;
    }

    /** The commit holds the read positions and follows the packs, so a position is never ahead of its data. */
    void commit(Capture capture, List<MissedTopic> missed) {
        chunks.closeAll();
        List<Pack> packs = pipeline.flush();
        boolean isFirstListing = capture.catalog().listedMs() < 0;
        writer.commit(state -> {
            Change.Append read =
                    Objects.requireNonNull(capture.toChange(state, packs).append());
            List<MissedTopic> all = new ArrayList<>(missed);
            all.addAll(Objects.requireNonNullElse(read.missed(), List.of()));
            return Change.of(new Change.Append(read.listedMs(), read.topics(), read.timelines(), read.index(), all));
        });
        // A backup has not missed what was deleted before it began. A restore to such a time still names those topics.
        if (!isFirstListing) {
            warnOfDeleted(missed);
        }
        outages.deliver();
        writer.checkpointIfDue();
        writer.confirm();
        capture.onCommitted(writer.state());
        groups.onCommitted(capture.catalog());
        uncommittedChunks = 0;
        storedBytes += packs.stream().mapToLong(Pack::sizeBytes).sum();
        commits++;
        lastRestorableMs = restorableMs(capture.catalog());
    }

    /** The group offsets alone must not make a backup whose filter matches nothing look current. */
    private long restorableMs(Catalog catalog) {
        return options.topics.isEmpty()
                        || catalog.topics().stream().anyMatch(topic -> options.selectsRecords(topic.name()))
                ? catalog.lastRestorableMs().orElse(-1)
                : -1;
    }

    private void warnOfDeleted(List<MissedTopic> missed) {
        List<String> names = missed.stream()
                .filter(topic -> topic.cause() == MissedTopic.Cause.DELETED)
                .flatMap(topic -> topic.names().stream())
                .distinct()
                .toList();
        if (!names.isEmpty()) {
            onFinding(
                    WarningCode.TOPICS_DELETED_UNREAD.of(
                            names,
                            "Topics were deleted before a backup had read them: " + Names.brief(names)
                                    + ". A restore to a time at which they existed lacks them. Later topics of the same names are not affected."));
        }
    }

    /** Lets a snapshot of the group offsets complete, unless the run is stopped. */
    void awaitSnapshot(StopSignal stop) {
        while (!groups.isIdle()) {
            if (!stop.pauseUntil(MonotonicClock.nowMs() + SNAPSHOT_POLL_MS)) {
                return;
            }
        }
        groups.await();
    }

    RepositoryWriter writer() {
        return writer;
    }

    void finish() {
        writer.finish();
        writer.confirm();
    }

    BackupProgress progress(List<PartitionCapture> partitions) {
        long lag = partitions.stream().mapToLong(PartitionCapture::lag).sum();
        return new BackupProgress(
                partitions.size(), records, readBytes, storedBytes, lag, commits, gaps, lastRestorableMs);
    }

    @Override
    public void close() {
        groups.close();
        pipeline.close();
    }
}
