// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.memory;

import io.tidemark.engine.log.DigestTable;
import io.tidemark.engine.log.KeptDigests;
import io.tidemark.engine.log.LogFold;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The digests of a {@link MemoryLog}, which survive every crash. The caller holds the log's lock. */
final class MemoryDigests implements KeptDigests.Storage {
    private final List<MemorySegment> segments;
    private final KeptDigests kept = new KeptDigests(this);
    private DigestTable saved = DigestTable.EMPTY;

    /** @param segments a live view of the log's segments */
    MemoryDigests(List<MemorySegment> segments) {
        this.segments = segments;
    }

    /** Digests the batches that the producer state at an offset remembers. */
    void keep(LogFold producers, long belowOffset) throws IOException {
        kept.keep(producers.rememberedOffsets(), belowOffset, this::batchAt);
    }

    ByteBuffer between(long fromOffset, long toOffset) throws IOException {
        return kept.between(fromOffset, toOffset).encoded();
    }

    void add(ByteBuffer sent) throws IOException {
        kept.add(DigestTable.of(sent));
    }

    private @Nullable ByteBuffer batchAt(long offset) {
        for (MemorySegment segment : segments) {
            if (!segment.isEmpty() && segment.baseOffset() <= offset && offset < segment.endOffset()) {
                return segment.batches().stream()
                        .filter(batch -> RecordBatch.endOffset(batch) > offset)
                        .findFirst()
                        .map(ByteBuffer::duplicate)
                        .orElse(null);
            }
        }
        return null;
    }

    @Override
    public DigestTable load() {
        return saved;
    }

    @Override
    public boolean save(DigestTable table) {
        saved = table;
        return true;
    }
}
