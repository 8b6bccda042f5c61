// SPDX-License-Identifier: Apache-2.0
package io.tidemark.names;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Makes a gRPC channel take its addresses from {@link PeerAddresses}. */
public final class PeerChannels extends NameResolver.Factory {
    private static final String BUILT_IN_PROVIDER = "io.grpc.internal.DnsNameResolverProvider";

    private PeerChannels() {}

    /**
     * Leaves the choice of resolver to gRPC for an IP address, for a host that is reached through a proxy, which resolves it, and if
     * the application has registered a resolver for the host.
     */
    @SuppressWarnings("deprecation") // The alternative is the global registry, which belongs to the application.
    public static NettyChannelBuilder resolving(String host, int port, NettyChannelBuilder channel) {
        return PeerAddresses.isLiteral(host) || isProxied(host, port) || !hasBuiltInResolver(host)
                ? channel
                : channel.nameResolverFactory(new PeerChannels());
    }

    /** gRPC first takes the host of {@code host:port} for a scheme, and then uses the scheme of the highest priority. */
    private static boolean hasBuiltInResolver(String host) {
        NameResolverRegistry registry = NameResolverRegistry.getDefaultRegistry();
        try {
            NameResolverProvider chosen = registry.getProviderForScheme(host);
            if (chosen == null) {
                chosen = registry.getProviderForScheme(registry.getDefaultScheme());
            }
            return chosen != null && chosen.getClass().getName().equals(BUILT_IN_PROVIDER);
        } catch (NoSuchMethodError olderGrpc) {
            // The application has pinned a gRPC that does not reveal its choice.
            return false;
        }
    }

    private static boolean isProxied(String host, int port) {
        ProxySelector proxies = ProxySelector.getDefault();
        return proxies != null
                && proxies.select(URI.create("https://" + host + ":" + port)).stream()
                        .anyMatch(proxy -> proxy.type() != Proxy.Type.DIRECT);
    }

    @Override
    public String getDefaultScheme() {
        return "dns";
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args args) {
        return new Resolver(AddressWatch.peerOf(target), args);
    }

    private static final class Resolver extends NameResolver {
        private final URI peer;
        private final Args args;
        private @Nullable AddressWatch watch;

        Resolver(URI peer, Args args) {
            this.peer = peer;
            this.args = args;
        }

        @Override
        public String getServiceAuthority() {
            return peer.getAuthority();
        }

        @Override
        @SuppressWarnings("deprecation") // An application may pin a gRPC that lacks the replacement of setAddresses.
        public void start(Listener2 listener) {
            watch = new AddressWatch(
                    peer,
                    args.getSynchronizationContext(),
                    found -> listener.onResult(ResolutionResult.newBuilder()
                            .setAddresses(found.stream()
                                    .map(EquivalentAddressGroup::new)
                                    .toList())
                            .build()),
                    unknown -> listener.onError(Status.UNAVAILABLE
                            .withDescription("Unable to resolve host " + peer.getHost())
                            .withCause(unknown)));
            watch.refresh();
        }

        @Override
        public void refresh() {
            Objects.requireNonNull(watch).refresh();
        }

        @Override
        public void shutdown() {
            if (watch != null) {
                watch.close();
            }
        }
    }
}
