// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.engine.security.kerberos.KerberosExchange;
import io.tidemark.v1.ScramMechanism;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One SASL login. Pass it one message at a time, and discard it after a session or a failure. */
public final class SaslExchange {
    /** RFC 7628. Extensions around the token are ignored. */
    private static final Pattern BEARER = Pattern.compile(
            "(?s)[ny],(?:a=(?<authzid>[^,]*+))?,(?:\\x01.*?)??\\x01auth=(?i:Bearer) ++(?<token>[^\\x01]++)\\x01.*");

    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int NONCE_BYTES = 18;

    private final Authenticator authenticator;
    private final Peer peer;
    private final String mechanism;
    private @Nullable ScramServer scram;
    private @Nullable KerberosExchange kerberos;

    /** The mechanism must be one of {@link Authenticator#mechanisms}. */
    public SaslExchange(Authenticator authenticator, Peer peer, String mechanism) {
        this.authenticator = authenticator;
        this.peer = peer;
        this.mechanism = mechanism;
    }

    /** Never blocks or throws; see {@link LoginException#of} for a future that fails. */
    public CompletableFuture<SaslStep> respond(byte[] message) {
        String text = new String(message, UTF_8);
        try {
            return switch (mechanism) {
                case LoginSettings.PLAIN -> plain(text).thenApply(session -> new SaslStep("", session));
                case LoginSettings.OAUTHBEARER -> bearer(text).thenApply(session -> new SaslStep("", session));
                case LoginSettings.GSSAPI -> gssapi(message);
                case "SCRAM-SHA-256" ->
                    CompletableFuture.completedFuture(scram(ScramMechanism.SCRAM_MECHANISM_SHA_256, text));
                default -> CompletableFuture.completedFuture(scram(ScramMechanism.SCRAM_MECHANISM_SHA_512, text));
            };
        } catch (LoginException failed) {
            return authenticator.fail(peer, scram == null ? "" : scram.user(), failed);
        }
    }

    private CompletableFuture<Session> plain(String message) {
        String[] parts = message.split("\0", 4);
        if (parts.length != 3) {
            throw LoginException.refused("the PLAIN message must have three fields separated by NUL");
        }
        SaslMessages.checkAuthorizationId(parts[0], parts[1]);
        return authenticator.password(peer, parts[1], parts[2]);
    }

    private CompletableFuture<Session> bearer(String message) {
        Matcher parts = BEARER.matcher(message);
        if (!parts.matches()) {
            throw LoginException.refused("the OAUTHBEARER message is malformed");
        }
        return authenticator.token(
                peer,
                parts.group("token"),
                SaslMessages.unescape(Objects.requireNonNullElse(parts.group("authzid"), "")));
    }

    private CompletableFuture<SaslStep> gssapi(byte[] message) {
        if (kerberos == null) {
            kerberos = authenticator.startKerberos();
        }
        return authenticator.ticket(peer, kerberos, message);
    }

    /** The client does the expensive hashing, so this runs on the caller's thread. */
    private SaslStep scram(ScramMechanism variant, String message) {
        if (scram != null) {
            return scram.finish(message);
        }
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        scram = new ScramServer(
                authenticator.users(), variant, message, HexFormat.of().formatHex(nonce));
        return new SaslStep(scram.serverFirst(), null);
    }
}
