// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.RetentionPolicy;
import io.tidemark.engine.log.chronicle.ChronicleLogStore;
import io.tidemark.engine.tier.TierPolicy.Space;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.v1.TierContent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Decisions about a log on disk: ten full segments, and half of the active one. */
class TierPolicyTest {
    private static final int SEGMENT_BATCHES = 64;
    private static final long END_OFFSET = 10 * SEGMENT_BATCHES + SEGMENT_BATCHES / 2;
    private static final RetentionPolicy KEEP = new RetentionPolicy(-1, -1);

    private final long nowMs = System.currentTimeMillis();
    private final int batchBytes = batch(0).remaining();
    private final long segmentBytes = (long) SEGMENT_BATCHES * batchBytes;
    private final TierPolicy keepsAll = policy(KEEP);
    private final ChronicleLogStore store;
    private final PartitionLog log;

    TierPolicyTest(@TempDir Path directory) throws IOException {
        store = ChronicleLogStore.open(directory);
        log = store.open("orders", new UUID(1, 1), 0, new LogConfig(segmentBytes, Long.MAX_VALUE / 2, 1 << 20))
                .log();
        for (long offset = 0; offset < END_OFFSET; offset++) {
            log.append(batch(offset), offset);
        }
    }

    @AfterEach
    void close() throws IOException {
        log.close();
        store.close();
    }

    @Test
    void theBacklogIsEstimatedWithinAnIndexEntryAndNeverTooHigh() {
        for (long offset = 0; offset <= END_OFFSET; offset++) {
            long bytes = (END_OFFSET - offset) * batchBytes;
            assertThat(log.sizeBytesFrom(offset)).as("from %d", offset).isBetween(bytes - 17L * batchBytes, bytes + 64);
        }
    }

    @Test
    void aFillingDiskGivesUpUploadedSegmentsEarlyAndThenUploadsTheRest() {
        long uploaded = 10L * SEGMENT_BATCHES;

        assertThat(keepsAll.localStart(log, Space.PLENTY, nowMs, uploaded)).isZero();
        assertThat(keepsAll.localStart(log, Space.SHORT, nowMs, uploaded)).isEqualTo(5L * SEGMENT_BATCHES);
        assertThat(keepsAll.localStart(log, Space.SHORT, nowMs, 70)).isEqualTo(SEGMENT_BATCHES);
        assertThat(keepsAll.localStart(log, Space.NEARLY_FULL, nowMs, uploaded)).isEqualTo(uploaded);
        assertThat(keepsAll.upload(log, uploaded, END_OFFSET, Space.SHORT, nowMs, 0))
                .isNull();
        assertThat(keepsAll.upload(log, uploaded, END_OFFSET, Space.NEARLY_FULL, nowMs, 0))
                .isEqualTo(new TierPolicy.Upload(END_OFFSET, END_OFFSET));
    }

    @Test
    void aSmallBacklogIsUploadedOnlyAfterItsWait() {
        assertThat(keepsAll.upload(log, 0, 10, Space.PLENTY, nowMs, 999)).isNull();
        assertThat(keepsAll.upload(log, 0, 10, Space.PLENTY, nowMs, 1_000)).isEqualTo(new TierPolicy.Upload(10, 10));
        assertThat(keepsAll.upload(log, 0, 200, Space.PLENTY, nowMs, 0)).isEqualTo(new TierPolicy.Upload(0, 200));
    }

    @Test
    void neitherTheLocalStartNorAnOldSegmentExpiresANewerObject() throws IOException {
        log.trimTo(200);
        TierContent tier = TierContent.newBuilder()
                .setEndOffset(300)
                .setNewestMs(nowMs + 5_000)
                .build();
        TierPolicy bySecond = policy(new RetentionPolicy(-1, 1_000));

        assertThat(keepsAll.start(tier, List.of(), log, nowMs, END_OFFSET)).isZero();
        assertThat(bySecond.start(tier, List.of(), log, nowMs + 2_000, END_OFFSET))
                .isZero();
        assertThat(bySecond.start(tier, List.of(), log, nowMs + 7_000, END_OFFSET))
                .isEqualTo(END_OFFSET);
    }

    @Test
    void anOldSegmentExpiresNoNewerObjectOfARowThatIsOutOfDate() throws IOException {
        log.trimTo(200);
        TierContent stale = TierContent.newBuilder()
                .setEndOffset(100)
                .setNewestMs(nowMs + 5_000)
                .build();
        TierPolicy bySecond = policy(new RetentionPolicy(-1, 1_000));

        assertThat(bySecond.start(stale, List.of(), log, nowMs + 2_000, END_OFFSET))
                .isZero();
        assertThat(bySecond.start(stale, List.of(), log, nowMs + 7_000, END_OFFSET))
                .isEqualTo(END_OFFSET);
    }

    private TierPolicy policy(RetentionPolicy total) {
        return new TierPolicy(total, KEEP, null, true, segmentBytes, 1_000, MergePolicy.of(total, 0));
    }

    private ByteBuffer batch(long offset) {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        builder.append(nowMs, null, new byte[1_000], List.of());
        return builder.build(offset, 0);
    }
}
