// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.aged;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupListener;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.run.BackupProgress;
import io.tidemark.backup.source.BackupSource;
import io.tidemark.record.RecordBatch;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;

/** The workload as the source of a real backup. Its clock advances by one tick whenever the backup has caught up. */
final class WorkloadSource implements BackupSource, BackupListener {
    static final String CLUSTER_ID = "generated";

    private final Workload workload;
    private final int lastTick;
    private int tick;

    /** Ends the backup without a last checkpoint, as the loss of its machine would. */
    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private WorkloadSource(Workload workload, int tick) {
        this.workload = workload;
        this.tick = tick;
        this.lastTick = tick + History.REAL_TICKS;
    }

    /** Continues the generated history, which also shows that the backup accepts it. */
    static void backUp(Workload workload, GeneratedStore store) {
        WorkloadSource source = new WorkloadSource(workload, store.history.lastTick());
        BackupOptions options =
                BackupOptions.defaults().withInterval(Duration.ofMillis(1)).withListener(source);
        try (Backup backup = Backup.create(source, store, options)) {
            backup.follow();
        } catch (Killed expected) {
            // The last tick is restorable.
        }
    }

    @Override
    public void onProgress(BackupProgress progress) {
        if (progress.lastRestorableMs() >= nowMs() && tick++ == lastTick) {
            throw new Killed();
        }
    }

    @Override
    public void onWarning(String message) {
        throw new IllegalStateException("the backup of the generated repository warned: " + message);
    }

    @Override
    public String clusterId() {
        return CLUSTER_ID;
    }

    @Override
    public long nowMs() {
        return Workload.readMs(tick);
    }

    @Override
    public Map<UUID, TopicSettings> topics() {
        return Workload.topics();
    }

    @Override
    public Map<Position, Read> read(List<Position> positions, int maxBytes) {
        Map<Position, Read> reads = new LinkedHashMap<>();
        for (Position position : positions) {
            int log = Workload.logOf(position.topicId(), position.partition());
            List<ArrivedBatch> batches = IntStream.rangeClosed(workload.tickOf(log, position.offset()), tick)
                    .boxed()
                    .flatMap(each -> workload.batches(log, each).stream())
                    .filter(each -> RecordBatch.endOffset(each.batch()) > position.offset())
                    .toList();
            reads.put(position, new Records(batches, 0, workload.endOffset(log, tick), 0, 0, nowMs(), 0));
        }
        return reads;
    }
}
