// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.engine.observe.Metric;
import io.tidemark.engine.request.AuditLog;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.RequestContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Counts callers and failed logins by listener, and writes the failures to the audit log. */
public final class RecordedLogins implements LoginEvents {
    private static final int NAME_MAX_CHARS = 256;

    private final AuditLog audit;
    private final Map<String, Counters> byListener = new HashMap<>();

    private record Counters(Counter plaintext, Counter anonymous, Counter failed, Counter busy) {}

    /** Registers every counter at zero. */
    public RecordedLogins(MeterRegistry registry, AuditLog audit) {
        this.audit = audit;
        for (String listener : List.of("grpc", "kafka", "http")) {
            byListener.put(
                    listener,
                    new Counters(
                            Metric.PLAINTEXT_REQUESTS.counter(registry, listener),
                            Metric.ANONYMOUS_REQUESTS.counter(registry, listener),
                            Metric.AUTHENTICATION_FAILURES.counter(registry, listener),
                            Metric.AUTHENTICATION_BUSY.counter(registry, listener)));
        }
    }

    @Override
    public void onRequest(Peer peer, Session session) {
        if (!peer.encrypted()) {
            counters(peer).plaintext.increment();
        }
        if (session.isAnonymous()) {
            counters(peer).anonymous.increment();
        }
    }

    @Override
    public void onFailure(Peer peer, String user, LoginException failure) {
        if (failure.isRetriable()) {
            counters(peer).busy.increment();
            return;
        }
        counters(peer).failed.increment();
        Principal claimed = user.isEmpty()
                ? Principal.ANONYMOUS
                : Principal.user(user.substring(0, Math.min(user.length(), NAME_MAX_CHARS)));
        audit.loginFailed(new RequestContext(claimed, peer.listener(), peer.address(), ""), failure.reason());
    }

    private Counters counters(Peer peer) {
        return Objects.requireNonNull(byListener.get(peer.listener()));
    }
}
