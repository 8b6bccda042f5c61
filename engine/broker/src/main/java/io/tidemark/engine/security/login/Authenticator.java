// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.NamedThreads;
import io.tidemark.engine.security.kerberos.KerberosExchange;
import io.tidemark.engine.security.kerberos.KerberosService;
import io.tidemark.engine.security.kerberos.TicketRate;
import io.tidemark.security.ScramVerifiers;
import io.tidemark.v1.ScramMechanism;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.security.sasl.AuthenticationException;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's one source of principals. A password or token takes precedence over a certificate, and a bad one never falls back to
 * it. Only a node certificate yields a {@code Node}. Thread-safe and never blocks: one thread checks passwords, signatures and tickets.
 */
public final class Authenticator implements AutoCloseable {
    /** The longest credential. */
    public static final int CREDENTIAL_MAX_CHARS = 16 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(Authenticator.class);
    /** Kafka's default {@code connection.failed.authentication.delay.ms}. */
    private static final long REFUSAL_DELAY_MS = 100;

    private final LoginSettings settings;
    private final Users users;
    private final LoginEvents events;
    private final Clock clock;
    private final @Nullable TokenVerifier tokens;
    private final ScheduledExecutorService worker;
    private final LoginQueue queue;
    private final @Nullable KerberosService kerberos;
    private final TicketRate tickets;
    private final boolean userCertificates;

    /** Throws if the settings name a JWKS file that is unusable. A URL is fetched in the background. */
    public Authenticator(LoginSettings settings, Users users, LoginEvents events, Clock clock) throws IOException {
        // The JVM reads its cryptography policy for the first HMAC. If it has no descriptor then, no later one works.
        ScramVerifiers.hmac(ScramMechanism.SCRAM_MECHANISM_SHA_256, new byte[32], new byte[0]);
        this.settings = settings;
        this.kerberos = KerberosService.of(settings.kerberos());
        this.users = users;
        this.events = events;
        this.clock = clock;
        this.userCertificates = true;
        this.worker = new ScheduledThreadPoolExecutor(
                1, new NamedThreads("tidemark-login"), new ThreadPoolExecutor.DiscardPolicy());
        this.queue = new LoginQueue(worker, MemoryLimits.ofJvm().connections() / 2);
        this.tickets = new TicketRate(clock::monotonicMs);
        this.tokens = settings.tokens() == null ? null : new TokenVerifier(settings.tokens(), clock, worker);
    }

    private Authenticator(Authenticator node, LoginSettings settings, boolean userCertificates) {
        this.userCertificates = userCertificates;
        this.settings = settings;
        this.kerberos = KerberosService.of(settings.kerberos());
        this.users = node.users;
        this.events = node.events;
        this.clock = node.clock;
        this.worker = node.worker;
        this.queue = node.queue;
        this.tickets = node.tickets;
        this.tokens = node.tokens;
    }

    /** The rules of one listener, with this object's thread, queue and signing keys. It needs no closing of its own. */
    public Authenticator with(LoginSettings listener) {
        return new Authenticator(this, listener, userCertificates);
    }

    /** The same for a SASL listener that has to ask for certificates, because nodes use it too. */
    public Authenticator withoutUserCertificates() {
        return new Authenticator(this, settings, false);
    }

    /** The settings in force. */
    public LoginSettings settings() {
        return settings;
    }

    /** Where transports report their requests, and the refusals that they decide themselves. */
    public LoginEvents events() {
        return events;
    }

    Users users() {
        return users;
    }

    /** The SASL mechanisms that a connection may use. Without TLS, only SCRAM and Kerberos keep the credential secret. */
    public List<String> mechanisms(Peer peer) {
        return settings.mechanisms().stream()
                .filter(name -> tokens != null || !name.equals(LoginSettings.OAUTHBEARER))
                .filter(name -> kerberos != null || !name.equals(LoginSettings.GSSAPI))
                .filter(name -> peer.encrypted()
                        || (settings.plaintextAllowed()
                                && (name.startsWith("SCRAM-") || name.equals(LoginSettings.GSSAPI))))
                .toList();
    }

    /** The session of a caller without a password or token. Throws {@link LoginException}, which it does not report. */
    public Session identify(Peer peer) {
        X509Certificate certificate = peer.certificate();
        if (peer.nodeId() >= 0) {
            return new Session(Principal.node(peer.nodeId()), Session.NEVER, () -> true);
        }
        if (certificate != null && !userCertificates) {
            throw LoginException.refused("this listener requires a SASL login; present a password or a token");
        }
        if (certificate != null) {
            Instant expiry = certificate.getNotAfter().toInstant();

            return Session.until(settings.rules().userOf(certificate), expiry.toEpochMilli(), clock);
        }
        if (!peer.encrypted() && !settings.plaintextAllowed()) {
            throw LoginException.refused("this node requires TLS; enable it in the client");
        }
        if (settings.required()) {
            throw LoginException.refused(
                    "this node requires authentication; present a client certificate, a password or a token"
                            + " (a certificate with a P-521 or EdDSA key needs ssl.provider=jdk on the node)");
        }
        return Session.ANONYMOUS;
    }

    /** Checks the value of an {@code authorization} header. Never throws; see {@link LoginException#of} for a future that fails. */
    public CompletableFuture<Session> login(Peer peer, String authorization) {
        try {
            String[] parts = authorization.strip().split(" +", 2);
            if (parts.length == 2 && parts[0].equalsIgnoreCase("Bearer")) {
                return token(peer, parts[1], "");
            }
            if (parts.length == 2 && parts[0].equalsIgnoreCase("Basic")) {
                String[] fields = new String(SaslMessages.decodeBase64(parts[1]), UTF_8).split(":", 2);
                if (fields.length == 2) {
                    return password(peer, fields[0], fields[1]);
                }
            }
            throw LoginException.refused(
                    "the authorization header must be 'Basic BASE64(USER:PASSWORD)' or 'Bearer TOKEN'");
        } catch (LoginException failed) {
            events.onFailure(peer, "", failed);
            return CompletableFuture.failedFuture(failed);
        }
    }

    /** Drops the queued logins of a connection that has closed. */
    public void abandon(Peer peer) {
        queue.abandon(peer);
    }

    CompletableFuture<Session> password(Peer peer, String user, String password) {
        checkUsable(peer, LoginSettings.PLAIN, user.length() + password.length());
        Supplier<Password> stored = () -> Password.find(users, user, passwordMechanisms());
        return submit(peer, user, () -> {
            Password found = stored.get();
            if (found.matches(password)) {
                return CompletableFuture.completedFuture(found.session(true));
            }
            // A password that was set a moment ago may reach this node during the delay.
            return delay().thenApply(over -> {
                Password latest = stored.get();
                return latest.session(!latest.equals(found) && latest.matches(password));
            });
        });
    }

    /** The verifiers that PLAIN may use. Nobody maintains that of a disabled SCRAM mechanism, unless both are disabled. */
    private List<ScramMechanism> passwordMechanisms() {
        boolean sha256 = settings.mechanisms().contains("SCRAM-SHA-256");
        if (sha256 == settings.mechanisms().contains("SCRAM-SHA-512")) {
            return List.of(ScramMechanism.SCRAM_MECHANISM_SHA_256, ScramMechanism.SCRAM_MECHANISM_SHA_512);
        }
        return List.of(sha256 ? ScramMechanism.SCRAM_MECHANISM_SHA_256 : ScramMechanism.SCRAM_MECHANISM_SHA_512);
    }

    CompletableFuture<Session> token(Peer peer, String token, String authorizationId) {
        TokenVerifier verifier = tokens;
        if (verifier == null) {
            throw LoginException.refused(
                    "this node accepts no tokens, because sasl.oauthbearer.jwks.endpoint.url is not set");
        }
        checkUsable(peer, LoginSettings.OAUTHBEARER, token.length());
        // The user is unknown until the token is verified, so each token takes its own turn.
        return queue.submit(peer, token, () -> CompletableFuture.completedFuture(token)
                .thenCompose(verifier::verify)
                .thenApply(session -> {
                    SaslMessages.checkAuthorizationId(
                            authorizationId, session.principal().name());
                    return session;
                })
                .exceptionallyCompose(failure -> fail(peer, "", failure)));
    }

    KerberosExchange startKerberos() {
        return new KerberosExchange(Objects.requireNonNull(kerberos), tickets);
    }

    CompletableFuture<SaslStep> ticket(Peer peer, KerberosExchange exchange, byte[] message) {
        if (message.length > CREDENTIAL_MAX_CHARS) {
            throw LoginException.refused("the Kerberos token is longer than " + CREDENTIAL_MAX_CHARS + " bytes");
        }
        // The user is unknown until the last message, so each connection takes its own turn.
        return queue.submit(peer, peer.address(), () -> CompletableFuture.completedFuture(message)
                .thenApply(token -> kerberosStep(exchange, token))
                .exceptionallyCompose(failure -> fail(peer, "", failure)));
    }

    private SaslStep kerberosStep(KerberosExchange exchange, byte[] message) {
        try {
            byte[] response = exchange.respond(message);
            String user = exchange.user();
            long sessionMs = Objects.requireNonNull(kerberos).sessionMs();
            long expiresAtMs = sessionMs == 0 ? Session.NEVER : clock.wallMs() + sessionMs;
            return new SaslStep(
                    "",
                    user == null ? null : Session.until(user, expiresAtMs, clock),
                    response == null ? null : ByteString.copyFrom(response));
        } catch (AuthenticationException refused) {
            throw LoginException.refused(String.valueOf(refused.getMessage()));
        } catch (SaslException retriable) {
            throw LoginException.busy(String.valueOf(retriable.getMessage()));
        }
    }

    private void checkUsable(Peer peer, String mechanism, int credentialChars) {
        if (!peer.encrypted()) {
            throw LoginException.refused("passwords and tokens are accepted only over TLS; enable it in the client");
        }
        if (!settings.mechanisms().contains(mechanism)) {
            throw LoginException.refused(
                    "this kind of credential needs " + mechanism + " in the node's sasl.enabled.mechanisms"
                            + (settings.mechanisms().isEmpty() ? ", and a listener with SASL" : ""));
        }
        if (credentialChars > CREDENTIAL_MAX_CHARS) {
            throw LoginException.refused("the credential is longer than " + CREDENTIAL_MAX_CHARS + " characters");
        }
    }

    private CompletableFuture<Session> submit(Peer peer, String user, Supplier<CompletableFuture<Session>> check) {
        return queue.submit(peer, user, check).whenComplete((session, failure) -> {
            if (failure != null) {
                report(peer, user, failure);
            }
        });
    }

    /** Reports a failure now, and returns it after a delay that slows down guessing. */
    <T> CompletableFuture<T> fail(Peer peer, String user, Throwable failure) {
        report(peer, user, failure);
        return delay().thenCompose(over -> CompletableFuture.failedFuture(failure));
    }

    private void report(Peer peer, String user, Throwable failure) {
        if (!(failure instanceof LoginException || failure.getCause() instanceof LoginException)) {
            LOG.error("Failed to check the credential of {}", peer.address(), failure);
        }
        events.onFailure(peer, user, LoginException.of(failure));
    }

    private CompletableFuture<Boolean> delay() {
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        Future<?> unused = worker.schedule(() -> over.complete(true), REFUSAL_DELAY_MS, TimeUnit.MILLISECONDS);
        return over;
    }

    /** Abandons the logins in progress; close the listeners first. */
    @Override
    public void close() {
        worker.shutdownNow();
        if (tokens != null) {
            tokens.close();
        }
    }
}
