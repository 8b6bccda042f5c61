// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.security.login.Authenticator;
import io.tidemark.engine.security.login.LoginException;
import io.tidemark.engine.security.login.Peer;
import io.tidemark.engine.security.login.SaslExchange;
import io.tidemark.engine.security.login.SaslStep;
import io.tidemark.engine.security.login.Session;
import io.tidemark.engine.transport.connection.ConnectionShares;
import io.tidemark.engine.transport.login.WaitingConnections;
import io.tidemark.kafka.api.KafkaApi;
import io.tidemark.kafka.api.KafkaCall;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The identity of one connection on a node with TLS. A client that starts with SaslHandshake logs in by SASL and may
 * re-authenticate (KIP-368). Any other is identified by its certificate, or is anonymous. Runs on the connection's thread.
 */
// A failed channel operation closes its channel, and nothing else remains to be done.
@SuppressWarnings("FutureReturnValueIgnored")
final class KafkaLogin implements KafkaCall.ConnectionState {
    static final int FRAME_MAX_BYTES = Authenticator.CREDENTIAL_MAX_CHARS + (4 << 10);

    /** The parsed size of a request that may precede the login. */
    static final int OBJECTS_MAX_BYTES = 3 * FRAME_MAX_BYTES;

    /** A login takes six requests at most. */
    private static final int EARLY_REQUESTS_MAX = 16;

    private final Authenticator authenticator;
    private final WaitingConnections unauthenticated;
    private final Clock clock;
    private final Channel channel;
    private final Peer peer;
    private @Nullable Session session;
    private @Nullable SaslExchange exchange;
    private @Nullable String mechanism;
    private Principal claimed = Principal.ANONYMOUS;
    private boolean bareTokens;
    private boolean failed;
    private boolean identified;
    private int earlyRequests;

    KafkaLogin(
            Authenticator authenticator, WaitingConnections unauthenticated, Clock clock, Channel channel, Peer peer) {
        this.authenticator = authenticator;
        this.unauthenticated = unauthenticated;
        this.clock = clock;
        this.channel = channel;
        this.peer = peer;
        try {
            // Without room for this identity, the peer may still log in as another user.
            if (claim(authenticator.identify(peer)) != null) {
                unauthenticated.add(channel);
            }
        } catch (LoginException needsSasl) {
            unauthenticated.add(channel);
        }
    }

    /** Counts the connection for the session's user. Returns the reason if that user may not have another. */
    private @Nullable String claim(Session proved) {
        String refusal = ConnectionShares.claim(channel, proved.principal());
        if (refusal == null) {
            identified = true;
            claimed = proved.principal();
            unauthenticated.remove(channel);
        }
        return refusal;
    }

    static List<KafkaApi> apis() {
        return List.of(
                KafkaApi.of(
                        ApiKeys.SASL_HANDSHAKE,
                        0,
                        1,
                        SaslHandshakeRequestData.class,
                        (call, request) -> CompletableFuture.completedFuture(
                                of(call).handshake(call.version(), request.mechanism()))),
                KafkaApi.of(
                        ApiKeys.SASL_AUTHENTICATE,
                        0,
                        2,
                        SaslAuthenticateRequestData.class,
                        (call, request) -> of(call).authenticate(call, request.authBytes())));
    }

    private static KafkaLogin of(KafkaCall call) {
        return call.connectionState(KafkaLogin.class, () -> {
            throw new IllegalStateException("SASL is served only on connections that have a login");
        });
    }

    static boolean precedesLogin(ApiKeys key) {
        return key == ApiKeys.API_VERSIONS || key == ApiKeys.SASL_HANDSHAKE || key == ApiKeys.SASL_AUTHENTICATE;
    }

    /** After version 0 of SaslHandshake, SASL messages travel in frames without a Kafka header. */
    boolean expectsBareToken() {
        return bareTokens && exchange != null;
    }

    /** Whether the peer has proved an identity, or needs none. */
    boolean isIdentified() {
        return identified;
    }

    /** Whether the connection must close once its response is sent. */
    boolean hasFailed() {
        return failed;
    }

    /** Whether the credential has expired or was revoked, and the client is not renewing it. */
    boolean hasEnded() {
        return exchange == null && session != null && !session.isValid();
    }

    /** Throws {@link BadConnectionException} unless the connection may send this request now. Call it before reading the body. */
    void admit(ApiKeys key) {
        if (precedesLogin(key)) {
            return;
        }
        try {
            if (exchange != null) {
                throw LoginException.refused("it sent " + key.name + " before its SASL login was complete");
            }
            if (session == null) {
                session = authenticator.identify(peer);
                String noRoom = claim(session);
                if (noRoom != null) {
                    throw LoginException.busy(noRoom);
                }
            }
        } catch (LoginException refused) {
            authenticator.events().onFailure(peer, "", refused);
            throw new BadConnectionException(refused.reason());
        }
        checkSession();
    }

    void checkSession() {
        if (hasEnded()) {
            throw new BadConnectionException("its credential has expired or was changed");
        }
    }

    /** The caller of an admitted request that needs a login. */
    Principal principal() {
        return Objects.requireNonNull(session).principal();
    }

    /** Counts an admitted request and returns its caller. */
    Principal onRequest(ApiKeys key) {
        if (precedesLogin(key)) {
            failed |= !identified && ++earlyRequests >= EARLY_REQUESTS_MAX;
            return key == ApiKeys.API_VERSIONS ? claimed : Principal.ANONYMOUS;
        }
        Session current = Objects.requireNonNull(session);
        authenticator.events().onRequest(peer, current);
        return current.principal();
    }

    private SaslHandshakeResponseData handshake(short version, String requested) {
        List<String> enabled = authenticator.mechanisms(peer);
        SaslHandshakeResponseData response = new SaslHandshakeResponseData().setMechanisms(enabled);
        if (!enabled.contains(requested)) {
            refuse("the SASL mechanism is not one of " + enabled
                    + (peer.encrypted() ? "" : ", which are enabled without TLS"));
            return response.setErrorCode(Errors.UNSUPPORTED_SASL_MECHANISM.code());
        }
        if (exchange != null || (session != null && (version == 0 || !requested.equals(mechanism)))) {
            refuse("SaslHandshake must come first, or repeat the mechanism of a completed login");
            return response.setErrorCode(Errors.ILLEGAL_SASL_STATE.code());
        }
        mechanism = requested;
        bareTokens = version == 0;
        exchange = new SaslExchange(authenticator, peer, requested);
        unauthenticated.add(channel);
        return response;
    }

    private CompletableFuture<SaslAuthenticateResponseData> authenticate(KafkaCall call, byte[] message) {
        if (exchange == null) {
            return CompletableFuture.completedFuture(
                    error(Errors.ILLEGAL_SASL_STATE, refuse("SaslAuthenticate must follow SaslHandshake")));
        }
        if (bareTokens) {
            call.omitResponse();
        }
        return exchange.respond(message)
                .handleAsync(
                        (step, failure) ->
                                failure == null ? onStep(call, step) : onFailure(call, LoginException.of(failure)),
                        call.responseExecutor());
    }

    private SaslAuthenticateResponseData onStep(KafkaCall call, SaslStep step) {
        byte[] token =
                Objects.requireNonNullElse(step.token(), ByteString.EMPTY).toByteArray();
        SaslAuthenticateResponseData response = new SaslAuthenticateResponseData().setAuthBytes(token);
        Session next = step.session();
        if (next != null) {
            if (session != null && !session.principal().equals(next.principal())) {
                return error(
                        Errors.SASL_AUTHENTICATION_FAILED,
                        refuse("re-authentication cannot change the user " + session.principal()));
            }
            String noRoom = claim(next);
            if (noRoom != null) {
                return onFailure(call, LoginException.busy(noRoom));
            }
            session = next;
            exchange = null;
            if (next.expiresAtMs() != Session.NEVER) {
                // Clients convert the lifetime to nanoseconds, which must not overflow.
                response.setSessionLifetimeMs(
                        Math.max(1, Math.min(Integer.MAX_VALUE, next.expiresAtMs() - clock.wallMs())));
            }
        }
        if (bareTokens && step.token() != null) {
            channel.writeAndFlush(Unpooled.buffer().writeInt(token.length).writeBytes(token));
        }
        return response;
    }

    /** Clients treat every SASL error code as final, and retry after a disconnect. */
    private SaslAuthenticateResponseData onFailure(KafkaCall call, LoginException failure) {
        failed = true;
        if (failure.isRetriable()) {
            call.omitResponse();
        }
        return error(Errors.SASL_AUTHENTICATION_FAILED, failure.reason());
    }

    private String refuse(String reason) {
        failed = true;
        authenticator.events().onFailure(peer, "", LoginException.refused(reason));
        return reason;
    }

    private static SaslAuthenticateResponseData error(Errors error, String reason) {
        return new SaslAuthenticateResponseData()
                .setErrorCode(error.code())
                .setErrorMessage("Authentication failed: " + reason);
    }

    @Override
    public void close() {
        failed = true;
        authenticator.abandon(peer);
    }
}
