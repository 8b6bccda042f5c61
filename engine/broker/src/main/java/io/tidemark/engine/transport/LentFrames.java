// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import io.tidemark.engine.request.LentResponse;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.ReplicaFetchResponse;
import io.tidemark.v1.ReplicaFetchedPartition;
import io.tidemark.wire.FieldBytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Encodes a response with lent batches as a gRPC frame in pieces. The bytes are those that protobuf would write. */
final class LentFrames {
    private static final int PREFIX_BYTES = 5;

    /** Two tags and two lengths. */
    private static final int HEAD_MAX_BYTES = 12;

    private final List<ByteBuffer> pieces = new ArrayList<>();
    private final ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES);
    private final int partitionsField;
    private final int batchesField;

    private LentFrames(int partitionsField, int batchesField) {
        this.partitionsField = partitionsField;
        this.batchesField = batchesField;
        pieces.add(prefix);
    }

    static List<ByteBuffer> ofConsumer(LentResponse<FetchResponse> response) {
        LentFrames frame = new LentFrames(FetchResponse.PARTITIONS_FIELD_NUMBER, FetchedPartition.BATCHES_FIELD_NUMBER);
        FetchResponse message = response.message();
        for (int i = 0; i < message.getPartitionsCount(); i++) {
            FetchedPartition partition = message.getPartitions(i);
            frame.addPartition(
                    partition.toBuilder()
                            .clearBatches()
                            .clearAbortedTransactions()
                            .build(),
                    batches(response.batches(i), partition.getBatches()),
                    FetchedPartition.newBuilder()
                            .addAllAbortedTransactions(partition.getAbortedTransactionsList())
                            .build());
        }
        frame.add(message.toBuilder().clearPartitions().build());
        return frame.finish();
    }

    static List<ByteBuffer> ofFollower(LentResponse<ReplicaFetchResponse> response) {
        LentFrames frame = new LentFrames(
                ReplicaFetchResponse.PARTITIONS_FIELD_NUMBER, ReplicaFetchedPartition.BATCHES_FIELD_NUMBER);
        ReplicaFetchResponse message = response.message();
        for (int i = 0; i < message.getPartitionsCount(); i++) {
            ReplicaFetchedPartition partition = message.getPartitions(i);
            frame.addPartition(
                    partition.toBuilder().clearBatches().build(),
                    batches(response.batches(i), partition.getBatches()),
                    ReplicaFetchedPartition.getDefaultInstance());
        }
        frame.add(message.toBuilder().clearPartitions().build());
        return frame.finish();
    }

    private static List<ByteBuffer> batches(List<ByteBuffer> lent, ByteString inMessage) {
        return inMessage.isEmpty() ? lent : FieldBytes.pieces(inMessage);
    }

    /** {@code before} and {@code after} hold the partition's fields on either side of its batches. */
    private void addPartition(MessageLite before, List<ByteBuffer> batches, MessageLite after) {
        int batchBytes = sizeOf(batches);
        int fieldBytes =
                batchBytes == 0 ? 0 : CodedOutputStream.computeUInt32Size(batchesField, batchBytes) + batchBytes;
        byte[] head = new byte[before.getSerializedSize() + HEAD_MAX_BYTES];
        CodedOutputStream out = CodedOutputStream.newInstance(head);
        try {
            out.writeTag(partitionsField, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(before.getSerializedSize() + fieldBytes + after.getSerializedSize());
            before.writeTo(out);
            if (batchBytes > 0) {
                out.writeTag(batchesField, WireFormat.WIRETYPE_LENGTH_DELIMITED);
                out.writeUInt32NoTag(batchBytes);
            }
        } catch (IOException noRoom) {
            throw new UncheckedIOException(noRoom);
        }
        pieces.add(ByteBuffer.wrap(head, 0, out.getTotalBytesWritten()));
        pieces.addAll(batches);
        add(after);
    }

    private void add(MessageLite fields) {
        if (fields.getSerializedSize() > 0) {
            pieces.add(ByteBuffer.wrap(fields.toByteArray()));
        }
    }

    /** The prefix's first byte stays 0, for a message without compression. */
    private List<ByteBuffer> finish() {
        prefix.putInt(1, sizeOf(pieces) - PREFIX_BYTES);
        return pieces;
    }

    private static int sizeOf(List<ByteBuffer> buffers) {
        int sizeBytes = 0;
        for (ByteBuffer buffer : buffers) {
            sizeBytes += buffer.remaining();
        }
        return sizeBytes;
    }
}
