// SPDX-License-Identifier: Apache-2.0
package io.tidemark.names;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Keeps one gRPC channel informed of its peer's addresses. It uses no gRPC type, because Ratis has its own copy of gRPC. All
 * methods and callbacks run on the channel's serial executor.
 */
public final class AddressWatch {
    private final PeerAddresses names = PeerAddresses.ofProcess();
    private final URI peer;
    private final Executor serial;
    private final Consumer<List<InetSocketAddress>> onAddresses;
    private final Consumer<UnknownHostException> onFailure;
    private List<InetAddress> reported = List.of();
    private boolean isLookingUp;
    private boolean isClosed;

    /** @param peer the result of {@link #peerOf} */
    public AddressWatch(
            URI peer,
            Executor serial,
            Consumer<List<InetSocketAddress>> onAddresses,
            Consumer<UnknownHostException> onFailure) {
        this.peer = peer;
        this.serial = serial;
        this.onAddresses = onAddresses;
        this.onFailure = onFailure;
    }

    /** The host and port of a target such as {@code dns:///host:port}. */
    public static URI peerOf(URI target) {
        return URI.create("/" + target.getPath());
    }

    /** Looks up the name. Addresses are reported only if they have changed. */
    public void refresh() {
        if (!isLookingUp) {
            isLookingUp = true;
            names.lookUp(peer.getHost(), () -> serial.execute(this::report), () -> serial.execute(this::onEnd));
        }
    }

    private void onEnd() {
        isLookingUp = false;
        report();
    }

    private void report() {
        if (isClosed) {
            return;
        }
        try {
            List<InetAddress> found = names.known(peer.getHost());
            if (!found.equals(reported)) {
                reported = found;
                onAddresses.accept(found.stream()
                        .map(address -> new InetSocketAddress(address, peer.getPort()))
                        .toList());
            }
        } catch (UnknownHostException unknown) {
            reported = List.of();
            onFailure.accept(unknown);
        }
    }

    public void close() {
        isClosed = true;
    }
}
