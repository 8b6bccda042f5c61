// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceAddress;
import java.io.DataInputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class KafkaSourcesTest {
    /** Read as a response size, the greeting of a web server is 1.1 GiB. */
    @Test
    void aServerOfAnotherProtocolIsDisconnectedWithoutBufferingItsResponse() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                MirrorSource source = MirrorSource.open(SourceAddress.parse(
                        "kafka://127.0.0.1:" + server.getLocalPort(),
                        Map.of("request.timeout.ms", "60000", "default.api.timeout.ms", "60000")))) {
            server.setSoTimeout(20_000);
            var unused = CompletableFuture.runAsync(source::clusterId);
            // The second connection shows that the client's thread has survived.
            for (int attempt = 0; attempt < 2; attempt++) {
                try (Socket peer = server.accept()) {
                    peer.setSoTimeout(20_000);
                    DataInputStream in = new DataInputStream(peer.getInputStream());
                    in.skipNBytes(in.readInt());
                    peer.getOutputStream().write("HTTP".getBytes(StandardCharsets.US_ASCII));
                    assertThat(in.read()).isEqualTo(-1);
                }
            }
        }
    }

    @Test
    void anAddressNeedsAPort() {
        assertThatThrownBy(() -> MirrorSource.open(SourceAddress.parse("kafka://localhost", Map.of())))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void settingsThatLoadClassesAreRefused() {
        assertThatThrownBy(() -> MirrorSource.open(
                        SourceAddress.parse("kafka://localhost:1", Map.of("metric.reporters", "Any"))))
                .hasMessageContaining("does not support the setting metric.reporters");
    }

    @Test
    void anUnknownSchemeListsTheKnownOnes() {
        assertThatThrownBy(() -> MirrorSource.open(SourceAddress.parse("pulsar://localhost:1", Map.of())))
                .hasMessageContaining("kafka:// or tidemark://");
    }
}
