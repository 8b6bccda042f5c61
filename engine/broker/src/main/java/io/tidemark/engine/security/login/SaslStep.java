// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The server's response to one SASL message.
 *
 * @param session null while the exchange continues
 * @param token the bytes to send, which for a textual mechanism are the response; null if the mechanism sends nothing
 */
public record SaslStep(
        String response,
        @Nullable Session session,
        @Nullable ByteString token) {
    /** A step of a textual mechanism. */
    public SaslStep(String response, @Nullable Session session) {
        this(response, session, ByteString.copyFromUtf8(response));
    }
}
