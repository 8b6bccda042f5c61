// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import io.tidemark.text.HostPort;
import io.tidemark.v1.Endpoint;
import java.util.List;

/**
 * Where a node listens.
 *
 * @param host host name or address, without brackets
 * @param port TCP port, 1 to 65535
 */
public record NodeAddress(String host, int port) {
    public NodeAddress {
        if (host.isBlank() || port < 1 || port > 65535) {
            throw new IllegalArgumentException("not a host and port: " + host + ":" + port);
        }
    }

    /** A node's advertised address. */
    public static NodeAddress of(Endpoint endpoint) {
        return new NodeAddress(endpoint.getHost(), endpoint.getPort());
    }

    /** Reads {@code host:port} or {@code [v6]:port}, optionally after {@code PLAINTEXT://}. */
    public static NodeAddress parse(String text) {
        HostPort address = HostPort.parse(text);
        return new NodeAddress(address.host(), address.port());
    }

    static List<NodeAddress> parseList(String text) {
        return HostPort.parseList(text).stream()
                .map(address -> new NodeAddress(address.host(), address.port()))
                .toList();
    }

    @Override
    public String toString() {
        return new HostPort(host, port).toString();
    }
}
