// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.memory.MemoryLogStore;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Batches;
import io.tidemark.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class RecentBatchesTest {
    private final RecentBatches recent = new RecentBatches();

    @Property(tries = 300)
    void whatIsGivenIsWhatTheLogWouldGive(
            @ForAll @Size(min = 1, max = 300) List<@IntRange(min = 1, max = 4) Integer> recordCounts,
            @ForAll @IntRange(max = 700) int offset,
            @ForAll @IntRange(min = 1, max = 2_000) int maxBytes,
            @ForAll @IntRange(max = 900) int upperOffset)
            throws IOException {
        PartitionLog log = new MemoryLogStore(System::currentTimeMillis, null)
                .open("orders", new UUID(0, 1), 0, LogConfig.DEFAULT)
                .log();
        List<Long> held = new ArrayList<>();
        for (int count : recordCounts) {
            ByteBuffer batch = batch(log.logEndOffset(), count);
            held.add(log.logEndOffset() + count <= upperOffset ? log.logEndOffset() : -1);
            log.append(batch, log.logEndOffset());
            recent.add(batch, 0);
        }

        LogSlice given = recent.read(offset, maxBytes, upperOffset);

        assertThat(given != null)
                .isEqualTo(held.subList(Math.max(0, held.size() - RecentBatches.MAX_COUNT), held.size())
                        .contains((long) offset));
        if (given != null) {
            LogSlice stored = log.read(offset, maxBytes, upperOffset);
            assertThat(given.buffers()).isEqualTo(stored.buffers()).isNotEmpty();
            assertThat(given.endOffset()).isEqualTo(stored.endOffset());
            assertThat(given.sizeBytes()).isEqualTo(stored.sizeBytes());
        }
    }

    @Test
    void theLastBatchIsGivenWhereItLies() {
        ByteBuffer last = batch(12, 1);
        recent.add(batch(10, 2), 0);
        recent.add(last, 0);

        LogSlice given = Objects.requireNonNull(recent.read(12, 1, 13));

        assertThat(given.lasting()).singleElement().isSameAs(last);
    }

    @Test
    void nothingOfWhatStoodBeforeACutIsGiven() {
        recent.add(batch(10, 2), 0);
        recent.add(batch(12, 2), 0);
        recent.add(batch(11, 1), 0);

        assertThat(recent.read(10, 1_000, 20)).isNull();
        assertThat(recent.read(12, 1_000, 20)).isNull();
        assertThat(recent.read(11, 1_000, 20)).isNotNull();
    }

    @Test
    void moreBytesThanAFollowerAsksForAreNotKept() {
        int recordBytes = RecentBatches.MAX_BYTES / 3;
        for (int offset = 0; offset < 4; offset++) {
            recent.add(batchOf(offset, recordBytes), 0);
        }

        assertThat(recent.read(1, 1, 4)).isNull();
        assertThat(Objects.requireNonNull(recent.read(2, Integer.MAX_VALUE, 4)).endOffset())
                .isEqualTo(4);
    }

    @Test
    void aBatchOfAnySizeIsKeptAlone() {
        recent.add(batchOf(0, 10), 0);
        recent.add(batchOf(1, RecentBatches.MAX_BYTES + 1), 0);

        assertThat(recent.read(0, 1, 2)).isNull();
        assertThat(recent.read(1, 1, 2)).isNotNull();
    }

    @Test
    void aBatchDoesNotKeepTheArrayOfAllThatItWasFetchedWith() {
        ByteBuffer first = batchOf(0, 100);
        ByteBuffer second = batchOf(1, 1_000);
        ByteBuffer third = batchOf(2, 100);
        ByteBuffer fetched = ByteBuffer.allocate(first.remaining() + second.remaining() + third.remaining())
                .put(first)
                .put(second)
                .put(third)
                .flip();

        Batches.split(fetched).forEach(batch -> recent.add(batch, 0));

        assertThat(recent.read(0, 1, 3)).isNull();
        assertThat(recent.read(2, 1, 3)).isNull();
    }

    private static ByteBuffer batchOf(long offset, int recordBytes) {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        builder.append(1, null, new byte[recordBytes], List.of());
        return builder.build(offset, 0);
    }

    private static ByteBuffer batch(long baseOffset, int recordCount) {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        for (int i = 0; i < recordCount; i++) {
            builder.append(i, null, new byte[i], List.of());
        }
        return builder.build(baseOffset, 0);
    }
}
