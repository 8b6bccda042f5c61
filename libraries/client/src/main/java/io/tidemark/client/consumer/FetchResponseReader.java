// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchedPartition;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads one fetch response, and copies its batches from the transport straight into the arrays that keep them. Protobuf would
 * put all batches of a partition in one array, so it gets only the other fields.
 */
final class FetchResponseReader {
    /** Smaller batches share an array. */
    private static final int OWN_ARRAY_BYTES = 8 << 10;

    private static final int SHARED_ARRAY_BYTES = 128 << 10;
    private static final int PREFIX_BYTES = RecordBatch.LENGTH_OVERHEAD_BYTES;
    private static final int OTHER_FIELDS_BUFFER_BYTES = 128;

    private final InputStream message;

    /** {@link InputStream#available} must be the exact number of bytes left in the message. */
    FetchResponseReader(InputStream message) {
        this.message = message;
    }

    private interface FieldReader {
        void read(int length) throws IOException;
    }

    FetchResponse read() throws IOException {
        FetchResponse.Builder response = FetchResponse.newBuilder();
        byte[] others = readFields(
                message.available(),
                FetchResponse.PARTITIONS_FIELD_NUMBER,
                length -> response.addPartitions(readPartition(length)));
        return response.mergeFrom(others).build();
    }

    private FetchedPartition readPartition(int partitionBytes) throws IOException {
        FetchedPartition.Builder partition = FetchedPartition.newBuilder();
        byte[] others = readFields(
                partitionBytes,
                FetchedPartition.BATCHES_FIELD_NUMBER,
                length -> partition.setBatches(readBatches(length)));
        return partition.mergeFrom(others).build();
    }

    /** Passes each occurrence of one length-delimited field to {@code reader}, and returns the other fields as encoded. */
    private byte[] readFields(int messageBytes, int fieldNumber, FieldReader reader) throws IOException {
        int leftAtEnd = message.available() - messageBytes;
        ByteArrayOutputStream others = new ByteArrayOutputStream();
        CodedOutputStream output = CodedOutputStream.newInstance(others, OTHER_FIELDS_BUFFER_BYTES);
        while (message.available() > leftAtEnd) {
            int tag = readVarint();
            if (WireFormat.getTagFieldNumber(tag) == fieldNumber
                    && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                reader.read(readLength(leftAtEnd));
            } else {
                copyField(tag, leftAtEnd, output);
            }
        }
        if (message.available() < leftAtEnd) {
            throw new IOException("a field extends beyond its message");
        }
        output.flush();
        return others.toByteArray();
    }

    private void copyField(int tag, int leftAtEnd, CodedOutputStream output) throws IOException {
        output.writeUInt32NoTag(tag);
        switch (WireFormat.getTagWireType(tag)) {
            case WireFormat.WIRETYPE_VARINT -> {
                int next;
                do {
                    next = readByte();
                    output.writeRawByte(next);
                } while (next > Byte.MAX_VALUE);
            }
            case WireFormat.WIRETYPE_FIXED32 -> output.writeRawBytes(readBytes(Integer.BYTES));
            case WireFormat.WIRETYPE_FIXED64 -> output.writeRawBytes(readBytes(Long.BYTES));
            case WireFormat.WIRETYPE_LENGTH_DELIMITED -> output.writeByteArrayNoTag(readBytes(readLength(leftAtEnd)));
            default -> throw new IOException("tag " + tag + " has a wire type that proto3 does not use");
        }
    }

    /** Every piece of the result ends at a batch boundary, or at the end of the field. */
    private ByteString readBatches(int fieldBytes) throws IOException {
        List<ByteString> pieces = new ArrayList<>();
        byte[] prefix = new byte[PREFIX_BYTES];
        byte[] piece = new byte[0];
        int used = 0;
        int left = fieldBytes;
        while (left > 0) {
            int prefixBytes = Math.min(PREFIX_BYTES, left);
            readFully(prefix, 0, prefixBytes);
            int batchBytes = batchBytes(prefix, left);
            if (batchBytes > piece.length - used) {
                pieces.add(UnsafeByteOperations.unsafeWrap(piece, 0, used));
                piece = new byte[batchBytes >= OWN_ARRAY_BYTES ? batchBytes : Math.min(left, SHARED_ARRAY_BYTES)];
                used = 0;
            }
            System.arraycopy(prefix, 0, piece, used, prefixBytes);
            readFully(piece, used + prefixBytes, batchBytes - prefixBytes);
            used += batchBytes;
            left -= batchBytes;
        }
        pieces.add(UnsafeByteOperations.unsafeWrap(piece, 0, used));
        // This joins the pieces into a rope without copying them.
        return ByteString.copyFrom(pieces);
    }

    /** A truncated or corrupt batch takes the rest of the field. It fails at most its partition, when the consumer reads it. */
    private static int batchBytes(byte[] prefix, int left) {
        long declared = (long) PREFIX_BYTES + RecordBatch.lengthField(ByteBuffer.wrap(prefix));
        return declared < RecordBatch.HEADER_BYTES || declared > left ? left : (int) declared;
    }

    private int readLength(int leftAtEnd) throws IOException {
        int length = readVarint();
        if (length < 0 || length > message.available() - leftAtEnd) {
            throw new IOException("a field of " + length + " bytes does not fit its message");
        }
        return length;
    }

    private int readVarint() throws IOException {
        return CodedInputStream.readRawVarint32(readByte(), message);
    }

    private int readByte() throws IOException {
        int next = message.read();
        if (next < 0) {
            throw new EOFException("the message ends inside a field");
        }
        return next;
    }

    private byte[] readBytes(int count) throws IOException {
        byte[] bytes = new byte[count];
        readFully(bytes, 0, count);
        return bytes;
    }

    private void readFully(byte[] target, int offset, int count) throws IOException {
        if (message.readNBytes(target, offset, count) < count) {
            throw new EOFException("the message ends inside a field");
        }
    }
}
