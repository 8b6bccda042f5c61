// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.names.AddressWatch;
import io.tidemark.names.PeerAddresses;
import java.net.URI;
import java.util.Objects;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;
import org.apache.ratis.thirdparty.io.grpc.internal.DnsNameResolverProvider;
import org.jspecify.annotations.Nullable;

/**
 * Makes Ratis take the voters' addresses from {@link PeerAddresses}. Ratis does not expose its channel builders, so this replaces the
 * DNS resolver of its shaded gRPC.
 */
final class RaftNames extends NameResolverProvider {
    private static final RaftNames INSTANCE = new RaftNames();

    private final DnsNameResolverProvider standard = new DnsNameResolverProvider();

    private RaftNames() {}

    /** Idempotent. */
    static void install() {
        NameResolverRegistry.getDefaultRegistry().register(INSTANCE);
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return standard.priority() + 1;
    }

    @Override
    public String getDefaultScheme() {
        return standard.getDefaultScheme();
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args args) {
        URI peer = AddressWatch.peerOf(target);
        return peer.getHost() == null || PeerAddresses.isLiteral(peer.getHost())
                ? standard.newNameResolver(target, args)
                : new Resolver(peer, args);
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
        public void start(Listener2 listener) {
            watch = new AddressWatch(
                    peer,
                    args.getSynchronizationContext(),
                    found -> listener.onResult(ResolutionResult.newBuilder()
                            .setAddressesOrError(StatusOr.fromValue(found.stream()
                                    .map(EquivalentAddressGroup::new)
                                    .toList()))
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
