// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.TestBatches;
import io.tidemark.engine.log.chronicle.files.Envelope;
import io.tidemark.engine.log.chronicle.files.QueueHeader;
import io.tidemark.engine.log.chronicle.files.SegmentHead;
import io.tidemark.engine.log.chronicle.segment.SegmentFiles;
import io.tidemark.engine.log.chronicle.space.ForwardingSpace;
import io.tidemark.engine.log.chronicle.space.PortableSpace;
import io.tidemark.engine.log.chronicle.space.SpaceSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import net.openhft.chronicle.core.OS;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.wire.DocumentContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Segments that are started without the queue. */
class SegmentHeadTest {
    private static final LogConfig ONE_SEGMENT = new LogConfig(1 << 28, Long.MAX_VALUE, 1 << 20);
    private static final int PAGE_BYTES = 4096;

    @TempDir
    private Path directory = Path.of("");

    @Test
    void theFilesAreThoseThatTheLibraryWritesForTheSameExcerpts() throws IOException {
        LogFiles log = new LogFiles(directory.resolve("ours"));
        log.fill(25);
        log.close();
        assertThat(log.files().queueMetadata()).doesNotExist();

        SegmentFiles theirs = new SegmentFiles(directory.resolve("theirs"));
        AtomicLong nowMs = new AtomicLong();
        try (ChronicleQueue queue = builder(theirs)
                        .indexCount(SegmentHead.INDEX_COUNT)
                        .timeProvider(nowMs::get)
                        .build();
                ExcerptAppender appender = queue.createAppender()) {
            excerpts(log.files()).forEach((index, excerpt) -> {
                nowMs.set(1000L * new SegmentCycle().toCycle(index));
                try (DocumentContext document = appender.writingDocument()) {
                    requireNonNull(document.wire()).bytes().writeSome(excerpt);
                }
            });
        }

        assertThat(theirs.segments()).containsOnlyKeys(0, 1);
        for (int number : List.of(0, 1)) {
            assertThat(Arrays.mismatch(start(log.files().segment(number)), start(theirs.segment(number))))
                    .as("position of the first difference in segment %d", number)
                    .isEqualTo(-1);
        }
    }

    @Test
    void aTailerReadsSegmentsThatFollowOnesWrittenByTheQueue() throws IOException {
        LogFiles log = new LogFiles(directory, ONE_SEGMENT);
        append(log.log(), QueueHeader.INDEX_SPACING + 2);
        assertThat(log.files().queueMetadata()).exists();
        log.log().truncateTo(QueueHeader.INDEX_SPACING, 0);
        append(log.log(), 2);
        log.log().rest();
        log.log().truncateTo(QueueHeader.INDEX_SPACING + 1, 0);
        append(log.log(), 2);
        log.reopenAfterCrash();
        append(log.log(), 2);
        log.close();

        assertThat(excerpts(log.files()).values())
                .filteredOn(excerpt -> excerpt.get(0) == Envelope.BATCH)
                .hasSize(QueueHeader.INDEX_SPACING + 8);
    }

    @Test
    @Tag("full")
    void theQueueAddsIndexPagesWhenTheFirstIsFull() throws IOException {
        int count = (SegmentHead.INDEX_COUNT + 2) * QueueHeader.INDEX_SPACING;
        LogFiles log = new LogFiles(directory, ONE_SEGMENT);
        append(log.log(), count);
        log.reopenAfterCrash();
        assertThat(log.opened().damaged()).as(log.opened().detail()).isFalse();
        assertThat(log.log().logEndOffset()).isEqualTo(count);
        log.close();

        try (ChronicleQueue queue = builder(log.files()).readOnly(true).build();
                ExcerptTailer tailer = queue.createTailer()) {
            for (long offset : List.of(count - 1L, 1L, count - 3000L)) {
                assertThat(tailer.moveToIndex(offset)).isTrue();
                try (DocumentContext document = tailer.readingDocument()) {
                    byte[] excerpt = requireNonNull(document.wire()).bytes().toByteArray();
                    assertThat(ByteBuffer.wrap(excerpt).getLong(Envelope.BYTES)).isEqualTo(offset);
                }
            }
        }
    }

    /** A mapped write to a hole crashes the JVM on a full disk, and any release may open the queue on this file. */
    @Test
    void aSmallSegmentTakesTwoPagesAndNeverHasAHoleBeforeItsEndMark() throws IOException {
        assumeTrue(OS.pageSize() == PAGE_BYTES);
        Path segment = LogFiles.notOpened(directory).files().segment(0);
        BitSet allocated = new BitSet();
        SpaceSource recording = new ForwardingSpace(PortableSpace.bestFor(directory)) {
            @Override
            public boolean allocate(Path file, long position, long lengthBytes) throws IOException {
                if (file.equals(segment)) {
                    synchronized (allocated) {
                        allocated.set((int) position, (int) (position + lengthBytes));
                    }
                }
                return super.allocate(file, position, lengthBytes);
            }
        };
        try (ChronicleLogStore store = ChronicleLogStore.open(directory, recording, () -> 1000, null)) {
            PartitionLog log = store.open("orders", LogFiles.IDENTITY.topicId(), 5, ONE_SEGMENT)
                    .log();
            long end = SegmentHead.BYTES;
            for (int offset = 0; offset < QueueHeader.INDEX_SPACING + 50; offset++) {
                ByteBuffer batch = TestBatches.batch(offset, 0);
                end += (Integer.BYTES + Envelope.BYTES + batch.remaining() + 3) & -4;
                log.append(batch, offset);
                synchronized (allocated) {
                    assertThat((long) allocated.nextClearBit(0)).isGreaterThanOrEqualTo(end + Long.BYTES);
                    assertThat(offset > 10 || allocated.length() == 2 * PAGE_BYTES)
                            .isTrue();
                }
                if (offset % 100 == 5) {
                    log.rest();
                }
            }
        }
    }

    private static void append(PartitionLog log, int batches) throws IOException {
        for (int i = 0; i < batches; i++) {
            log.append(TestBatches.batch(log.logEndOffset(), 1, 0, 1000, 5), log.logEndOffset());
        }
    }

    private static SingleChronicleQueueBuilder builder(SegmentFiles files) {
        return SingleChronicleQueueBuilder.binary(files.directory()).rollCycle(new SegmentCycle());
    }

    /** By their index in the queue. */
    private static Map<Long, ByteBuffer> excerpts(SegmentFiles files) {
        Map<Long, ByteBuffer> found = new LinkedHashMap<>();
        try (ChronicleQueue queue = builder(files).readOnly(true).build();
                ExcerptTailer tailer = queue.createTailer()) {
            while (true) {
                try (DocumentContext document = tailer.readingDocument()) {
                    if (!document.isPresent()) {
                        return found;
                    }
                    byte[] excerpt = requireNonNull(document.wire()).bytes().toByteArray();
                    found.put(document.index(), ByteBuffer.wrap(excerpt));
                }
            }
        }
    }

    private static byte[] start(Path segment) throws IOException {
        try (InputStream in = Files.newInputStream(segment)) {
            return in.readNBytes(64 << 10);
        }
    }
}
