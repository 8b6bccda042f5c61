// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

class AdvertisedAddressTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final String HOST = LOOPBACK.getHostAddress();

    @Test
    void warnsOnlyIfNothingListensAtTheAdvertisedAddress() throws IOException {
        try (ServerSocket listening = new ServerSocket(0, 1, LOOPBACK);
                Socket reserved = new Socket()) {
            reserved.bind(new InetSocketAddress(LOOPBACK, 0));
            Endpoint bound = new Endpoint("0.0.0.0", listening.getLocalPort());
            Endpoint wrong = new Endpoint(HOST, reserved.getLocalPort());

            assertThat(AdvertisedAddress.warning(bound, new Endpoint(HOST, bound.port())))
                    .isEmpty();
            assertThat(AdvertisedAddress.warning(bound, wrong).orElseThrow())
                    .contains("cannot connect to its advertised address " + wrong, "correct advertised.listeners");
        }
    }
}
