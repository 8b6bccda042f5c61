// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.cli.Polling;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.record.CommitTimes;
import io.tidemark.testkit.EmbeddedCluster;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A selection by time in a topic whose mirror has raised arrival times. */
@Tag("ci")
class RaisedTimesTest {
    @Test
    void reportsTheRecordsThatAPausedLinkHasGivenLaterTimes(@TempDir Path repository) {
        try (EmbeddedCluster source = EmbeddedCluster.of(1, Map.of());
                EmbeddedCluster target = EmbeddedCluster.of(1, Map.of());
                Producer producer = Producer.create(source.clientConfig())) {
            run(source, 0, "topic create paused --partitions 1");
            send(producer, "copied");
            run(target, 0, "mirror create slow --topic paused --source " + source.bootstrapServers());
            Polling.await().untilAsserted(() -> assertThat(run(target, 0, "consume paused"))
                    .isEqualTo("copied\n"));
            run(target, 0, "mirror pause slow");
            Polling.await().untilAsserted(() -> assertThat(run(target, 0, "mirror describe slow"))
                    .containsPattern("paused-0 +paused"));
            long pausedMs = System.currentTimeMillis();
            send(producer, "late");
            long toMs = System.currentTimeMillis();
            // A backup ends once the copy has promised that its later records get later times.
            Polling.await().until(() -> System.currentTimeMillis() > toMs + CommitTimes.CLOCK_ERROR_MS);
            run(target, 0, "backup run --topic paused --repo " + repository);
            run(target, 0, "mirror resume slow");
            run(target, 0, "mirror switchover slow --no-reverse --yes");

            assertThat(run(target, 1, "topic retract paused --from " + pausedMs + " --to " + toMs))
                    .contains("found no records", "paused-0 at offsets 1-1");
            assertThat(run(target, 3, "topic retract paused --from -1h --to " + toMs + " --reason x --yes -o json"))
                    .contains("SELECTION_TIMES_APPROXIMATE", "paused-0 at offsets 1-1", "\"complete\": false");
            run(target, 0, "topic retract paused --partition 0 --offsets 1 --reason x --yes");
            assertThat(run(target, 0, "consume paused")).isEmpty();
        }
    }

    private static void send(Producer producer, String value) {
        producer.send(ProducerRecord.of("paused", null, FakeLog.bytes(value))).join();
    }

    private static String run(EmbeddedCluster cluster, int exitCode, String line) {
        CommandRun run = CommandRun.of(
                new NetworkClients(), (line + " --bootstrap-server " + cluster.bootstrapServers()).split(" "));
        assertThat(run.exitCode()).as("%s%n%s%s", line, run.out(), run.err()).isEqualTo(exitCode);
        return run.out() + run.err();
    }
}
