// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import io.tidemark.metadata.image.ClusterImage;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A node's named listeners. They share one gRPC server with the node's own port, and with it every limit. Thread-safe. */
public final class ClientListeners {
    private final List<ClientListener> all;
    private volatile @Nullable Supplier<ClusterImage> image;

    /** Each listener must have a port number of its own. */
    public ClientListeners(List<ClientListener> all) {
        this.all = List.copyOf(all);
    }

    /** Every named listener. */
    public List<ClientListener> all() {
        return all;
    }

    /** Whether the node has none. */
    public boolean isEmpty() {
        return all.isEmpty();
    }

    /** The listener with this local address; null for the node's own port. */
    public @Nullable ClientListener at(@Nullable SocketAddress local) {
        for (ClientListener listener : all) {
            if (local instanceof InetSocketAddress inet
                    && inet.getPort() == listener.bind().getPort()) {
                return listener;
            }
        }
        return null;
    }

    /** Names the source of the other brokers' addresses. Call it before the server starts. */
    public void resolveWith(Supplier<ClusterImage> image) {
        this.image = image;
    }

    /** The latest metadata. */
    public ClusterImage image() {
        return Objects.requireNonNull(image).get();
    }
}
