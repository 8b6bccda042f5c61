// SPDX-License-Identifier: Apache-2.0
package io.tidemark.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ConnectivityState;
import io.grpc.EquivalentAddressGroup;
import io.grpc.ManagedChannel;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.tidemark.tls.NodeDialer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The application has registered a resolver with gRPC. Only that resolver knows the peer's name. */
@Isolated
class ApplicationResolverTest {
    private static final String HOST = "localhost";
    private static final int PRIORITY_OF_GRPC = 5;

    private final Server server = NettyServerBuilder.forAddress(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .build();
    private final PeerAddresses system = PeerAddresses.replace(new PeerAddresses(host -> {
        throw new UnknownHostException(host + ": Name or service not known");
    }));

    @AfterEach
    void restore() {
        PeerAddresses.replace(system);
        server.shutdownNow();
    }

    @ParameterizedTest
    @CsvSource({"dns, 6", "discovery, 6", "localhost, 1"})
    void aResolverThatGrpcWouldChooseIsUsed(String scheme, int priority) throws IOException {
        assertThat(stateWith(new Provider(scheme, priority))).isEqualTo(ConnectivityState.READY);
    }

    @Test
    void aResolverForOtherTargetsDoesNotReplaceTheLastKnownAddresses() throws IOException {
        assertThat(stateWith(new Provider("discovery", PRIORITY_OF_GRPC - 1)))
                .isEqualTo(ConnectivityState.TRANSIENT_FAILURE);
    }

    private ConnectivityState stateWith(Provider provider) throws IOException {
        server.start();
        NameResolverRegistry.getDefaultRegistry().register(provider);
        try {
            ManagedChannel channel =
                    NodeDialer.PLAINTEXT.channelTo(HOST, server.getPort()).build();
            try {
                return await().atMost(Duration.ofMinutes(1))
                        .pollInterval(Duration.ofMillis(10))
                        .until(
                                () -> channel.getState(true),
                                state -> state != ConnectivityState.IDLE && state != ConnectivityState.CONNECTING);
            } finally {
                channel.shutdownNow();
            }
        } finally {
            NameResolverRegistry.getDefaultRegistry().deregister(provider);
        }
    }

    private final class Provider extends NameResolverProvider {
        private final String scheme;
        private final int priority;

        Provider(String scheme, int priority) {
            this.scheme = scheme;
            this.priority = priority;
        }

        @Override
        protected boolean isAvailable() {
            return true;
        }

        @Override
        protected int priority() {
            return priority;
        }

        @Override
        public String getDefaultScheme() {
            return scheme;
        }

        @Override
        public NameResolver newNameResolver(URI target, NameResolver.Args args) {
            return new Resolver();
        }
    }

    private final class Resolver extends NameResolver {
        @Override
        public String getServiceAuthority() {
            return HOST;
        }

        @Override
        @SuppressWarnings("deprecation")
        public void start(Listener2 listener) {
            listener.onResult(ResolutionResult.newBuilder()
                    .setAddresses(List.of(
                            new EquivalentAddressGroup(server.getListenSockets().get(0))))
                    .build());
        }

        @Override
        public void shutdown() {}
    }
}
