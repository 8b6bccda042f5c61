// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import io.grpc.Metadata;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The gRPC header that carries a client's {@code client.id} in UTF-8. */
public final class ClientIdHeader {
    private static final Metadata.Key<byte[]> KEY =
            Metadata.Key.of("tidemark-client-id-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private ClientIdHeader() {}

    /** Headers with this id; empty for an empty id. */
    public static Metadata of(String clientId) {
        Metadata headers = new Metadata();
        if (!clientId.isEmpty()) {
            headers.put(KEY, clientId.getBytes(StandardCharsets.UTF_8));
        }
        return headers;
    }

    /** Null if the call has no id. */
    public static @Nullable String read(Metadata headers) {
        byte[] id = headers.get(KEY);
        return id == null ? null : new String(id, StandardCharsets.UTF_8);
    }
}
