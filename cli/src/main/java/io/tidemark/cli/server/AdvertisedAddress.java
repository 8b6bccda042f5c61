// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.server;

import io.tidemark.metadata.image.Endpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.Optional;

/**
 * Tries a broker's advertised address from the broker itself, because a lone broker has no peer to notice a wrong one. A
 * failure is only a warning: a mapped port may work from outside alone.
 */
final class AdvertisedAddress {
    private static final int CONNECT_MS = 5_000;

    private AdvertisedAddress() {}

    /** Blocks for a name lookup and one connection attempt. */
    static Optional<String> warning(Endpoint bound, Endpoint advertised) {
        if (advertised.equals(bound)) {
            return Optional.empty();
        }
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(advertised.host(), advertised.port()), CONNECT_MS);
            return Optional.empty();
        } catch (IOException failed) {
            return Optional.of("this node listens on " + bound + " but cannot connect to its advertised address "
                    + advertised + " ("
                    + (failed instanceof UnknownHostException ? "unknown host" : failed.getMessage())
                    + "); clients are sent there, so correct advertised.listeners unless they can reach it");
        }
    }
}
