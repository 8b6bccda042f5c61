// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.wire.AliasingMarshaller;
import java.io.IOException;
import java.io.InputStream;

/**
 * Parses a large fetch response into small arrays of whole batches. G1 treats an array of half a region as humongous, and a
 * consumer that allocates one per response can keep the collector marking without pause. Thread-safe.
 */
final class FetchResponseParser implements MethodDescriptor.Marshaller<FetchResponse> {
    /** Just below half of G1's smallest region. Only a single batch makes an array larger. */
    static final int PIECE_BYTES = 500 << 10;

    private final MethodDescriptor.Marshaller<FetchResponse> inOneArray;

    private FetchResponseParser(MethodDescriptor.Marshaller<FetchResponse> inOneArray) {
        this.inOneArray = inOneArray;
    }

    /** A fetch method with this parser. It is the same on the wire. */
    static MethodDescriptor<FetchRequest, FetchResponse> parsing(MethodDescriptor<FetchRequest, FetchResponse> stock) {
        var method = AliasingMarshaller.aliasing(stock);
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
            return new FetchResponseReader(message).read();
        } catch (IOException malformed) {
            throw Status.INTERNAL
                    .withDescription("malformed fetch response")
                    .withCause(malformed)
                    .asRuntimeException();
        }
    }
}
