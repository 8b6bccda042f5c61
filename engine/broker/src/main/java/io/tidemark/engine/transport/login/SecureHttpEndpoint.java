// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.login;

import io.tidemark.engine.security.login.Authenticator;
import io.tidemark.engine.security.login.LoginException;
import io.tidemark.engine.security.login.Peer;
import io.tidemark.engine.security.login.Session;
import io.tidemark.engine.transport.http.HttpEndpoint;
import io.tidemark.engine.transport.http.Page;
import io.tidemark.engine.transport.http.PageServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** The HTTP endpoint of a node with TLS. It serves HTTPS and plain probes on one port, and authenticates the other requests. */
public final class SecureHttpEndpoint implements AutoCloseable {
    private final PageServer server;

    private SecureHttpEndpoint(PageServer server) {
        this.server = server;
    }

    /** Starts to listen. */
    public static SecureHttpEndpoint start(InetSocketAddress address, Logins logins, HttpRoutes routes)
            throws IOException {
        Authenticator authenticator = logins.authenticator();
        return new SecureHttpEndpoint(PageServer.start(
                address,
                HttpEndpoint.guarded(routes.pages()),
                (connection, protocol) -> new TlsDetector(logins, "http", peer -> {
                    Future<?> unused = connection.closeFuture().addListener(closed -> authenticator.abandon(peer));
                    return protocol.apply(new PeerAccess(authenticator, peer, routes));
                })));
    }

    @Override
    public void close() {
        server.close();
    }

    private record PeerAccess(Authenticator authenticator, Peer peer, HttpRoutes routes) implements PageServer.Access {
        @Override
        public boolean isOpen(String path) {
            return routes.isOpen(path);
        }

        @Override
        public CompletionStage<Optional<Page>> check(@Nullable String authorization) {
            return login(authorization)
                    .handle((session, failure) ->
                            failure == null ? admit(session) : refusal(LoginException.of(failure)));
        }

        private CompletableFuture<Session> login(@Nullable String authorization) {
            try {
                return authorization == null
                        ? CompletableFuture.completedFuture(authenticator.identify(peer))
                        : authenticator.login(peer, authorization);
            } catch (LoginException refused) {
                authenticator.events().onFailure(peer, "", refused);
                return CompletableFuture.failedFuture(refused);
            }
        }

        private Optional<Page> admit(Session session) {
            authenticator.events().onRequest(peer, session);
            return Optional.ofNullable(routes.denial(peer, session));
        }

        /** A 401 over plaintext would invite the client to send its password in the clear. */
        private Optional<Page> refusal(LoginException failure) {
            int finalStatus = peer.encrypted() ? 401 : 403;
            return Optional.of(Page.error(failure.isRetriable() ? 503 : finalStatus, failure.reason()));
        }
    }
}
