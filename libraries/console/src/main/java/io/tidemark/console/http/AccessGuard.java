// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.http;

import com.sun.net.httpserver.Headers;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Keeps other local users and other web pages from using the caller's credentials. The token is sent in a header, because
 * a browser would send a cookie to every port on loopback, including those of other users.
 */
final class AccessGuard {
    /** Any port is allowed, since an SSH tunnel may change it. Any other name could be DNS rebinding. */
    private static final Pattern LOOPBACK =
            Pattern.compile("(127\\.0\\.0\\.1|localhost)(:\\d{1,5})?", Pattern.CASE_INSENSITIVE);

    private static final int TOKEN_BYTES = 24;

    private final String token;

    AccessGuard() {
        byte[] random = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(random);
        token = HexFormat.of().formatHex(random);
    }

    String token() {
        return token;
    }

    void requireOwnOrigin(Headers request) {
        List<String> hosts = request.getOrDefault("Host", List.of());
        if (hosts.size() != 1 || !LOOPBACK.matcher(hosts.get(0)).matches()) {
            throw new ApiException(
                    ApiException.Kind.FOREIGN,
                    "the console is served only as 127.0.0.1 or localhost; use an SSH tunnel from another machine");
        }
        String origin = request.getFirst("Origin");
        if (origin != null && !origin.equals("http://" + hosts.get(0))) {
            throw new ApiException(ApiException.Kind.FOREIGN, "other web pages may not use the console");
        }
    }

    void requireToken(Headers request) {
        String presented = Objects.requireNonNullElse(request.getFirst("Authorization"), "");
        if (!MessageDigest.isEqual(
                ("Bearer " + token).getBytes(StandardCharsets.UTF_8), presented.getBytes(StandardCharsets.UTF_8))) {
            throw new ApiException(
                    ApiException.Kind.NO_TOKEN,
                    "open the full link that 'tidemark console' printed; it changes at each start");
        }
    }
}
