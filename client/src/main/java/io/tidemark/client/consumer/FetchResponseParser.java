// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.tidemark.record.Batches;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchServiceGrpc;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.wire.AliasingMarshaller;
import io.tidemark.wire.FieldBytes;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Parses a large fetch response into small arrays of whole batches. G1 treats an array of half a region as humongous, and a
 * consumer that allocates one per response can keep the collector marking without pause. Thread-safe.
 */
final class FetchResponseParser implements MethodDescriptor.Marshaller<FetchResponse> {
    /** Just below half of G1's smallest region. A larger batch gets an array of its own. */
    static final int PIECE_BYTES = 500 << 10;

    /** Weak, so that an idle consumer holds nothing. */
    private static final ThreadLocal<WeakReference<byte[]>> SCRATCH =
            ThreadLocal.withInitial(() -> new WeakReference<>(null));

    private final MethodDescriptor.Marshaller<FetchResponse> inOneArray;

    private FetchResponseParser(MethodDescriptor.Marshaller<FetchResponse> inOneArray) {
        this.inOneArray = inOneArray;
    }

    /** The fetch method with this parser. It is the same on the wire. */
    static MethodDescriptor<FetchRequest, FetchResponse> fetchMethod() {
        var method = AliasingMarshaller.aliasing(FetchServiceGrpc.getFetchMethod());
        return method.toBuilder(method.getRequestMarshaller(), new FetchResponseParser(method.getResponseMarshaller()))
                .build();
    }

    @Override
    public InputStream stream(FetchResponse response) {
        return inOneArray.stream(response);
    }

    @Override
    public FetchResponse parse(InputStream message) {
        try {
            if (!(message instanceof KnownLength) || message.available() <= PIECE_BYTES) {
                return inOneArray.parse(message);
            }
            int length = message.available();
            byte[] scratch = scratch(length);
            CodedInputStream input = UnsafeByteOperations.unsafeWrap(scratch, 0, message.readNBytes(scratch, 0, length))
                    .newCodedInput();
            input.enableAliasing(true);
            return detach(FetchResponse.parseFrom(input));
        } catch (IOException malformed) {
            throw Status.INTERNAL
                    .withDescription("malformed fetch response")
                    .withCause(malformed)
                    .asRuntimeException();
        }
    }

    private static byte[] scratch(int length) {
        byte[] scratch = SCRATCH.get().get();
        if (scratch == null || scratch.length < length) {
            scratch = new byte[length];
            SCRATCH.set(new WeakReference<>(scratch));
        }
        return scratch;
    }

    /** Copies every field out of the scratch array. */
    private static FetchResponse detach(FetchResponse aliased) throws IOException {
        FetchResponse.Builder headers = aliased.toBuilder();
        headers.getPartitionsBuilderList().forEach(FetchedPartition.Builder::clearBatches);
        FetchResponse.Builder copy =
                FetchResponse.newBuilder().mergeFrom(headers.build().toByteArray());
        for (int i = 0; i < copy.getPartitionsCount(); i++) {
            copy.getPartitionsBuilder(i)
                    .setBatches(inPieces(aliased.getPartitions(i).getBatches()));
        }
        return copy.build();
    }

    private static ByteString inPieces(ByteString field) {
        ByteBuffer batches = FieldBytes.inPlace(field);
        ByteString pieces = ByteString.EMPTY;
        int start = 0;
        int end = 0;
        for (ByteBuffer batch : split(batches)) {
            if (end - start + batch.remaining() > PIECE_BYTES) {
                pieces = pieces.concat(copy(batches, start, end));
                start = end;
            }
            end += batch.remaining();
        }
        return pieces.concat(copy(batches, start, batches.remaining()));
    }

    /** Corrupt batches stay in one piece, and fail only their partition when the consumer reads them. */
    private static List<ByteBuffer> split(ByteBuffer batches) {
        try {
            return Batches.splitWhole(batches);
        } catch (CorruptBatchException corrupt) {
            return List.of();
        }
    }

    /** Unlike {@link ByteString#toByteArray}, this does not zero the new array first. */
    @SuppressWarnings("ByteBufferBackingArray") // It uses the array offset.
    private static ByteString copy(ByteBuffer bytes, int start, int end) {
        int base = bytes.arrayOffset();
        return UnsafeByteOperations.unsafeWrap(Arrays.copyOfRange(bytes.array(), base + start, base + end));
    }
}
