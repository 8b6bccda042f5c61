// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.FetchInput;
import io.tidemark.engine.runtime.PartitionDirectory;
import io.tidemark.engine.runtime.ReadReply;
import io.tidemark.engine.runtime.Rejection;
import io.tidemark.engine.runtime.ServedRead;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.Batches;
import io.tidemark.record.Crc;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Executor;

/**
 * Loads a coordinator's state from its log, up to an offset below which everything is committed. Read results arrive on
 * other threads and are processed on the coordinator's thread.
 */
final class CoordinatorLoad<S> {
    private static final int READ_BYTES = 1 << 20;
    private static final int READ_TIMEOUT_MS = 5_000;

    private final PartitionDirectory directory;
    private final PartitionKey key;
    private final int leaderEpoch;
    private final long endOffset;
    private final Executor thread;
    private final CoordinatorFormat<?, S> format;
    private final Result<S> result;
    private S state;

    /** Takes the outcome, once, on the coordinator's thread. */
    interface Result<S> {
        void loaded(S state);

        void failed(String reason);
    }

    /**
     * What to read.
     *
     * @param leaderEpoch leader epoch that it must be read in
     * @param endOffset where the reading ends
     */
    record Source(PartitionDirectory directory, PartitionKey key, int leaderEpoch, long endOffset) {}

    CoordinatorLoad(Source source, CoordinatorFormat<?, S> format, Executor thread, Result<S> result) {
        this.directory = source.directory();
        this.key = source.key();
        this.leaderEpoch = source.leaderEpoch();
        this.endOffset = source.endOffset();
        this.format = format;
        this.state = format.empty();
        this.thread = thread;
        this.result = result;
    }

    /** Applies the records from an offset to the state before that offset. */
    void readFrom(long offset, S before) {
        state = before;
        readFrom(offset);
    }

    void readFrom(long offset) {
        if (offset >= endOffset) {
            result.loaded(state);
            return;
        }
        Read read = new Read(offset);
        directory
                .shardFor(key)
                .deliver(
                        key,
                        read,
                        (host, nowMs) -> host.fetch(
                                read,
                                token -> new FetchInput.Consumer(
                                        token,
                                        offset,
                                        READ_BYTES,
                                        1,
                                        OptionalInt.of(leaderEpoch),
                                        nowMs + READ_TIMEOUT_MS),
                                nowMs));
    }

    private void take(byte[] bytes, long offset) {
        long next = offset;
        try {
            List<ByteBuffer> batches = Batches.split(ByteBuffer.wrap(bytes));
            for (ByteBuffer batch : batches) {
                Crc.requireMatch(batch);
                next = Math.max(next, RecordBatch.endOffset(batch));
            }
            state = format.replay(state, batches, endOffset);
        } catch (RuntimeException unreadable) {
            result.failed("records from offset " + offset + " cannot be read: " + unreadable.getMessage());
            return;
        }
        if (next == offset) {
            result.failed("nothing could be read at offset " + offset);
        } else {
            readFrom(next);
        }
    }

    /** One read in flight. */
    private final class Read implements ReadReply {
        private final long offset;

        Read(long offset) {
            this.offset = offset;
        }

        @Override
        public void served(ServedRead read) {
            LogSlice slice = read.slice();
            byte[] bytes;
            try (slice) {
                bytes = slice.copy();
            }
            thread.execute(() -> take(bytes, offset));
        }

        @Override
        public void rejected(Rejection rejection) {
            thread.execute(() -> result.failed("reading was refused: " + rejection.error()));
        }

        @Override
        public void diverging(Effect.AnswerDiverging answer) {
            throw new IllegalStateException("a consumer fetch received a follower response");
        }
    }
}
