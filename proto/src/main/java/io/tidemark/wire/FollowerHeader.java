// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import io.grpc.Metadata;

/** The gRPC header of a client that belongs in the cluster that takes its topics' writes, and must not use a standby's copies. */
public final class FollowerHeader {
    private static final Metadata.Key<String> KEY =
            Metadata.Key.of("tidemark-follow-redirects", Metadata.ASCII_STRING_MARSHALLER);

    private FollowerHeader() {}

    /** Adds the header. */
    public static void addTo(Metadata headers) {
        headers.put(KEY, "true");
    }

    /** Whether a call has it. */
    public static boolean isIn(Metadata headers) {
        return "true".equals(headers.get(KEY));
    }
}
