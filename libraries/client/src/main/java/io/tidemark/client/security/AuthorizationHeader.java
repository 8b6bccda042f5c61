// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.security;

import io.grpc.CallCredentials;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Adds a password or token to every call. Use it only on TLS channels. Thread-safe. */
public final class AuthorizationHeader extends CallCredentials {
    private static final Metadata.Key<String> KEY = Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    /** The b64token of RFC 6750. gRPC would log a header value that it cannot encode. */
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9._~+/-]+=*");

    private final RefreshedValue header;

    /** The message of an {@link IOException} from {@code source} is shown to the user; that of any other exception is not. */
    public AuthorizationHeader(Callable<String> source, LongSupplier nowMs) {
        this.header = new RefreshedValue(source, nowMs);
    }

    /** The header value for a password (RFC 7617). */
    public static String basic(String user, String password) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
    }

    /** The header value for a token (RFC 6750). */
    public static String bearer(@Nullable String token) throws IOException {
        if (token == null || !TOKEN.matcher(token.strip()).matches()) {
            throw new IOException(
                    "the token is empty or malformed; give only the token, without quotes, JSON or \"Bearer\"");
        }
        return "Bearer " + token.strip();
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The applier receives both outcomes.
    public void applyRequestMetadata(RequestInfo request, Executor blocking, MetadataApplier applier) {
        header.get(blocking).whenComplete((value, failure) -> {
            if (failure == null) {
                Metadata headers = new Metadata();
                headers.put(KEY, value);
                applier.apply(headers);
            } else {
                String reason = failure instanceof IOException
                        ? failure.getMessage()
                        : "their source failed with " + failure.getClass().getName();
                applier.fail(Status.UNAUTHENTICATED.withDescription("cannot obtain the credentials: " + reason));
            }
        });
    }
}
