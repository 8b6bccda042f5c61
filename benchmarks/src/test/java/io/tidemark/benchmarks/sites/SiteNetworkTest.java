// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.sites;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
@Tag("root")
class SiteNetworkTest {
    @Test
    void aCutDropsPacketsInItsDirectionUntilItHeals() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
        try (SiteNetwork network = new SiteNetwork();
                DatagramSocket socket = new DatagramSocket(0, InetAddress.getByName(Site.CLIENTS.host()))) {
            socket.setSoTimeout(30_000);
            network.cutOneWay(Site.EAST, Site.CLIENTS);
            network.cutOneWay(Site.CLIENTS, Site.WEST);
            send(network, Site.EAST, socket, "dropped");
            send(network, Site.WEST, socket, "other-direction");
            assertThat(receive(socket)).isEqualTo("other-direction");

            network.heal();
            send(network, Site.EAST, socket, "healed");
            assertThat(receive(socket)).isEqualTo("healed");
        }
    }

    private static void send(SiteNetwork network, Site from, DatagramSocket to, String text)
            throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(network.prefix(from));
        words.addAll(List.of(
                "bash", "-c", "printf " + text + " >/dev/udp/" + Site.CLIENTS.host() + "/" + to.getLocalPort()));
        assertThat(new ProcessBuilder(words).start().waitFor()).isZero();
    }

    private static String receive(DatagramSocket socket) throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[100], 100);
        socket.receive(packet);
        return new String(packet.getData(), 0, packet.getLength(), StandardCharsets.UTF_8);
    }
}
