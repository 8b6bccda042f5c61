// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.Channel;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.security.login.LoginException;
import io.tidemark.engine.security.login.Peer;
import io.tidemark.engine.security.login.Session;
import io.tidemark.engine.transport.connection.ConnectionShares;
import io.tidemark.engine.transport.connection.LoginAllowance;
import io.tidemark.security.ScramVerifiers;
import io.tidemark.v1.ScramMechanism;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The logins of one gRPC connection. Every call carries its credential, and the result is cached here. A node-wide cache would
 * let strangers test guesses without waiting for a hash. Thread-safe.
 */
// A failed channel operation closes its channel, and nothing else remains to be done.
@SuppressWarnings("FutureReturnValueIgnored")
final class ConnectionSessions {
    private static final int CREDENTIALS_MAX = 16;
    private static final long CHECK_MS = 500;

    private final Logins logins;
    private final Channel channel;
    private final Peer peer;
    private final CompletableFuture<Session> withoutHeader;
    /** By the hash of the header, least recently used first. */
    private final Map<ByteBuffer, CompletableFuture<Session>> byCredential = new LinkedHashMap<>(4, 1, true);

    private final Set<SessionCall<?, ?>> calls = ConcurrentHashMap.newKeySet();
    private boolean closing;
    private volatile boolean loggedIn;

    /** The last user that was admitted to its share of the connections. */
    private volatile @Nullable Principal admitted;

    ConnectionSessions(Logins logins, Channel channel, Peer peer) {
        this.logins = logins;
        this.channel = channel;
        this.peer = peer;
        this.withoutHeader = CompletableFuture.completedFuture(peer).thenApply(logins.authenticator()::identify);
        check();
        Future<?> checks =
                channel.eventLoop().scheduleWithFixedDelay(this::check, CHECK_MS, CHECK_MS, TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(closed -> {
            checks.cancel(false);
            logins.authenticator().abandon(peer);
        });
    }

    Peer peer() {
        return peer;
    }

    /** Whether any login has ever succeeded. */
    boolean hasLoggedIn() {
        return loggedIn;
    }

    /** Counts the connection for the session's user. Returns the reason if that user may not have another. */
    @Nullable
    String claim(Session session) {
        if (session.principal().equals(admitted)) {
            return null;
        }
        String refusal = ConnectionShares.claim(channel, session.principal());
        if (refusal == null) {
            admitted = session.principal();
        }
        return refusal;
    }

    Executor executor() {
        return channel.eventLoop();
    }

    /** The open calls that end with their session. */
    Set<SessionCall<?, ?>> calls() {
        return calls;
    }

    CompletableFuture<Session> login(@Nullable String authorization) {
        if (authorization != null) {
            return loginWith(authorization);
        }
        if (withoutHeader.isCompletedExceptionally()) {
            withoutHeader.whenComplete(
                    (none, failure) -> logins.authenticator().events().onFailure(peer, "", LoginException.of(failure)));
        }
        return withoutHeader;
    }

    private synchronized CompletableFuture<Session> loginWith(String authorization) {
        ByteBuffer key = ByteBuffer.wrap(
                ScramVerifiers.hash(ScramMechanism.SCRAM_MECHANISM_SHA_256, authorization.getBytes(UTF_8)));
        CompletableFuture<Session> login = byCredential.get(key);
        if (login != null && (!login.isDone() || isValid(login))) {
            return login;
        }
        if (login == null && byCredential.size() >= CREDENTIALS_MAX && !evict()) {
            return CompletableFuture.failedFuture(
                    LoginException.busy("this connection has " + CREDENTIALS_MAX + " logins in progress"));
        }
        login = logins.authenticator().login(peer, authorization);
        byCredential.put(key, login);
        login.thenRunAsync(this::check, executor());
        return login;
    }

    private boolean evict() {
        return byCredential.entrySet().stream()
                .filter(entry -> entry.getValue().isDone())
                .findFirst()
                .map(entry -> byCredential.remove(entry.getKey()))
                .isPresent();
    }

    private void check() {
        calls.forEach(SessionCall::checkSession);
        Session session = validSession();
        if (session != null && (loggedIn || claim(session) == null)) {
            logins.unauthenticated().remove(channel);
            if (!loggedIn) {
                loggedIn = true;
                LoginAllowance.lift(channel);
            }
        } else {
            logins.unauthenticated().add(channel);
        }
        if (!closing && !withoutHeader.isCompletedExceptionally() && !isValid(withoutHeader)) {
            // The certificate has expired. Only a new connection can present the renewed one.
            closing = true;
            channel.close();
        }
    }

    private synchronized @Nullable Session validSession() {
        return Stream.concat(byCredential.values().stream(), Stream.of(withoutHeader))
                .filter(ConnectionSessions::isValid)
                .findFirst()
                .map(CompletableFuture::join)
                .orElse(null);
    }

    private static boolean isValid(CompletableFuture<Session> login) {
        return login.isDone()
                && !login.isCompletedExceptionally()
                && login.join().isValid();
    }
}
