// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.NetworkClients;
import io.tidemark.cli.Polling;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.cli.verify.DeliveryProof;
import io.tidemark.cli.verify.PacedWriter;
import io.tidemark.client.admin.Admin;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(180)
class DemoStreamsTest {
    private static final int LINES = 2_000;

    @Test
    void everyLineIsAcknowledgedAndReadWhileItIsWritten(@TempDir Path directory) throws IOException {
        Path input = Files.writeString(directory.resolve("input"), "a\n\nc\n");
        DemoPlan plan = new DemoPlan(input, LINES, 0, DemoPlan.Victim.busiest, 1, false);
        OutputStream nowhere = OutputStream.nullOutputStream();
        Narrator narrator = new Narrator(new Terminal(nowhere, nowhere, false, false), false);
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1);
                Admin admin = Admin.create(cluster.clientConfig())) {
            admin.createTopic(DemoPlan.TOPIC, DemoPlan.PARTITION_COUNT, 1, Map.of("min.insync.replicas", "1"));
            Polling.await().ignoreExceptions().until(() -> !admin.describeTopics(List.of(DemoPlan.TOPIC))
                    .isEmpty());

            try (DemoStreams streams =
                    new DemoStreams(plan, new NetworkClients(), cluster.bootstrapServers(), narrator)) {
                streams.awaitEnd(Duration.ofMinutes(2));
                streams.release();

                assertThat(streams.writer().totals()).isEqualTo(new PacedWriter.Totals(LINES, LINES, 0, null));
                assertThat(streams.readerVerdict()).isEqualTo(new DeliveryProof.Verdict(LINES, 0, 0, 0, 0, List.of()));
            }
        }
    }
}
