// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.HasByteBuffer;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.tidemark.engine.memory.BatchBuffers;
import io.tidemark.engine.memory.PooledBytes;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Copies a large message from the network buffers to pooled direct memory, where its batches stay. The rest of it, and any
 * message that gets no pooled memory, is parsed by {@code stock}.
 */
record PoolingMarshaller<M>(MethodDescriptor.Marshaller<M> stock, BatchBuffers pool, List<SplitMessage.Layout> layouts)
        implements MethodDescriptor.Marshaller<Received<M>> {
    @Override
    public Received<M> parse(InputStream message) {
        PooledBytes pooled = null;
        try {
            if (message instanceof KnownLength
                    && message instanceof HasByteBuffer buffers
                    && buffers.byteBufferSupported()) {
                pooled = pool.take(message.available());
            }
            if (pooled == null) {
                return new Received<>(stock.parse(message));
            }
            SplitMessage split = SplitMessage.of(fill(pooled.bytes(), message), layouts);
            Received<M> received = new Received<>(stock.parse(new Rest(split.rest())), split.batches(), pooled);
            pooled = null;
            return received;
        } catch (IOException broken) {
            throw Status.INTERNAL
                    .withDescription("the message cannot be read")
                    .withCause(broken)
                    .asRuntimeException();
        } finally {
            if (pooled != null) {
                pooled.release();
            }
        }
    }

    private static ByteBuffer fill(ByteBuffer target, InputStream message) throws IOException {
        while (target.hasRemaining()) {
            ByteBuffer next = ((HasByteBuffer) message).getByteBuffer();
            if (next != null && next.hasRemaining()) {
                int count = next.remaining();
                target.put(next);
                message.skipNBytes(count);
            } else {
                // An empty HTTP/2 frame hides the buffers behind it.
                int one = message.read();
                if (one < 0) {
                    throw new EOFException("the message is shorter than its declared length");
                }
                target.put((byte) one);
            }
        }
        return target.flip();
    }

    @Override
    public InputStream stream(Received<M> received) {
        throw new UnsupportedOperationException("this marshaller only receives");
    }

    private static final class Rest extends ByteArrayInputStream implements KnownLength {
        Rest(byte[] bytes) {
            super(bytes);
        }
    }
}
