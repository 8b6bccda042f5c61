// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import io.grpc.Metadata;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The gRPC header that names the only cluster that may serve a call. */
public final class ClusterIdHeader {
    private static final Metadata.Key<byte[]> KEY =
            Metadata.Key.of("tidemark-cluster-id-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private ClusterIdHeader() {}

    /** Adds the header, unless the id is empty. */
    public static void addTo(Metadata headers, String clusterId) {
        if (!clusterId.isEmpty()) {
            headers.put(KEY, clusterId.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Null if any cluster may serve the call. */
    public static @Nullable String read(Metadata headers) {
        byte[] id = headers.get(KEY);
        return id == null ? null : new String(id, StandardCharsets.UTF_8);
    }
}
