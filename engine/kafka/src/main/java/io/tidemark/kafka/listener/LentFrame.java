// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.tidemark.engine.request.LentResponse;
import io.tidemark.engine.transport.connection.LentBuffer;
import io.tidemark.kafka.api.LentRecords;
import io.tidemark.kafka.api.StoredBatches;
import io.tidemark.wire.FieldBytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.jspecify.annotations.Nullable;

/** Encodes a Fetch response around its batches, so that the lent ones need not be copied. */
final class LentFrame extends ByteBufferAccessor {
    private final List<ByteBuffer> pieces = new ArrayList<>();
    private int pieceStart;

    private LentFrame(int fieldBytes) {
        super(ByteBuffer.allocate(fieldBytes));
    }

    /**
     * Returns null if the response has no lent batches.
     *
     * @param content writes the whole frame, of {@code frameBytes}
     */
    static @Nullable ByteBuf of(FetchResponseData body, int frameBytes, Consumer<Writable> content, Channel channel) {
        LentResponse<?> response = null;
        int fieldBytes = frameBytes;
        for (var topic : body.responses()) {
            for (var partition : topic.partitions()) {
                if (partition.records() instanceof LentRecords lent) {
                    response = lent.response();
                    fieldBytes -= lent.sizeInBytes();
                } else if (partition.records() instanceof StoredBatches stored) {
                    fieldBytes -= stored.sizeInBytes();
                }
            }
        }
        if (response == null) {
            return null;
        }
        LentFrame frame = new LentFrame(fieldBytes);
        content.accept(frame);
        frame.add(List.of());
        return LentBuffer.of(channel, frame.pieces, response);
    }

    @Override
    public void writeRecords(BaseRecords records) {
        if (records instanceof LentRecords lent) {
            add(lent.response().batches(lent.position()));
        } else if (records instanceof StoredBatches stored) {
            add(FieldBytes.pieces(stored.bytes()));
        } else {
            super.writeRecords(records);
        }
    }

    /** Adds the fields that were written since the last call, and then the batches. */
    private void add(List<ByteBuffer> batches) {
        pieces.add(buffer().slice(pieceStart, buffer().position() - pieceStart));
        pieceStart = buffer().position();
        pieces.addAll(batches);
    }
}
