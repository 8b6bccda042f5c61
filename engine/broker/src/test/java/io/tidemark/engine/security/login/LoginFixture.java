// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import io.tidemark.engine.runtime.Clock;
import io.tidemark.v1.ScramMechanism;
import io.tidemark.v1.ScramVerifier;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Users, a clock and a record of failures, all under the test's control. */
final class LoginFixture implements Users, LoginEvents, Clock {
    static final Peer TLS = new Peer("grpc", "127.0.0.1:1", true, null, -1);
    static final Peer PLAINTEXT = new Peer("grpc", "127.0.0.1:1", false, null, -1);

    final Map<String, ScramVerifier> users = new ConcurrentHashMap<>();
    final List<String> failures = new CopyOnWriteArrayList<>();
    final AtomicLong nowMs = new AtomicLong(1_000_000_000);
    volatile boolean ready = true;

    Authenticator authenticator(LoginSettings.@Nullable Tokens tokens) throws IOException {
        return new Authenticator(
                new LoginSettings(
                        true, true, LoginSettings.MECHANISMS, PrincipalRules.parse("DEFAULT"), tokens, Map.of()),
                this,
                this,
                this);
    }

    static String outcome(CompletableFuture<Session> login) {
        try {
            return login.join().principal().toString();
        } catch (CompletionException failed) {
            LoginException failure = LoginException.of(failed);
            return (failure.isRetriable() ? "busy: " : "refused: ") + failure.reason();
        }
    }

    @Override
    public boolean isReady() {
        return ready;
    }

    @Override
    public @Nullable ScramVerifier verifier(String user, ScramMechanism mechanism) {
        ScramVerifier verifier = users.get(user);
        return verifier != null && verifier.getMechanism() == mechanism ? verifier : null;
    }

    @Override
    public byte[] decoyKey() {
        return new byte[] {7};
    }

    @Override
    public void onRequest(Peer peer, Session session) {}

    @Override
    public void onFailure(Peer peer, String user, LoginException failure) {
        failures.add(user + ": " + failure.reason());
    }

    @Override
    public long monotonicMs() {
        return nowMs.get();
    }

    @Override
    public long wallMs() {
        return nowMs.get();
    }

    @Override
    public List<ScramMechanism> newestFirst(String user) {
        return List.of(ScramMechanism.SCRAM_MECHANISM_SHA_256, ScramMechanism.SCRAM_MECHANISM_SHA_512);
    }
}
