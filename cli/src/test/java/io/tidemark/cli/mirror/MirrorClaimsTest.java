// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.cli.Polling;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.testkit.EmbeddedCluster;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The mirror's commands exit with 0 only if their claim holds. */
@Tag("full")
@Timeout(180)
class MirrorClaimsTest {
    private static final Map<String, String> SETTINGS =
            Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1");

    @Test
    void aChainOfMirrorsMeetsNoRecoveryPointLimit() {
        try (EmbeddedCluster east = EmbeddedCluster.of(1, SETTINGS);
                EmbeddedCluster west = EmbeddedCluster.of(1, SETTINGS);
                EmbeddedCluster north = EmbeddedCluster.of(1, SETTINGS)) {
            run(east, "topic create orders --partitions 1");
            run(west, "mirror create dr --source " + east.bootstrapServers());
            run(north, "mirror create dr --source " + west.bootstrapServers());
            Polling.await()
                    .until(() -> run(west, "mirror describe dr --max-recovery-point 1h")
                                            .exitCode()
                                    == 0
                            && run(north, "mirror describe dr").out().matches("(?s).*Recovery point: \\d.*"));

            CommandRun chained = run(north, "mirror describe dr --max-recovery-point 1h");
            CommandRun drill = run(north, "drill failover dr --records 100 --max-recovery-point 1h");

            assertThat(chained.exitCode()).isEqualTo(3);
            assertThat(chained.err()).contains("itself a mirror");
            assertThat(drill.exitCode()).as(drill.err()).isEqualTo(3);
            assertThat(drill.err()).contains("itself a mirror");
            assertThat(run(north, "mirror describe dr").exitCode()).isZero();
        }
    }

    @Test
    void describeWarnsOfANameThatIsWritableOnBothClustersAfterASwitch() {
        try (EmbeddedCluster east = EmbeddedCluster.of(1, SETTINGS);
                EmbeddedCluster west = EmbeddedCluster.of(1, SETTINGS)) {
            run(east, "topic create orders --partitions 1");
            run(east, "topic create audit --partitions 1");
            run(west, "topic create audit --partitions 1");
            run(west, "mirror create dr --topic orders --source " + east.bootstrapServers());
            Polling.await().until(() -> run(west, "mirror describe dr").out().contains("orders-0"));
            assertThat(run(west, "mirror describe dr").out()).doesNotContain("Warning:");

            run(west, "mirror failover dr --yes");

            assertThat(run(west, "mirror describe dr").out()).contains("Warning:", "both take writes to audit");
            assertThat(run(west, "mirror describe dr -o json").out()).contains("TOPICS_WRITABLE_TWICE");
        }
    }

    @Test
    void aFailoverWithoutASafeCutFailsAndSoDoesItsRepetition() {
        try (EmbeddedCluster east = EmbeddedCluster.of(1, SETTINGS);
                EmbeddedCluster west = EmbeddedCluster.of(1, SETTINGS);
                TransactionalProducer stuck = TransactionalProducer.create(east.clientConfig()
                        .with("transactional.id", "stuck")
                        .with("transaction.timeout.ms", "600000"))) {
            run(east, "topic create middle --partitions 1");
            run(east, "topic create ledger --partitions 1");
            stuck.begin();
            stuck.send(ProducerRecord.of("middle", null, new byte[1])).join();
            stuck.commit();
            stuck.begin();
            stuck.send(ProducerRecord.of("ledger", null, new byte[1])).join();
            assertThat(run(east, "topic trim middle --all --yes").exitCode()).isZero();
            run(west, "mirror create dr --source " + east.bootstrapServers());
            Polling.await().untilAsserted(() -> {
                assertThat(run(west, "mirror describe dr").out())
                        .contains("Cut held by:    ledger-0", "open transaction");
                assertThat(run(west, "mirror describe dr -o json").out()).contains("cutHeldBy", "readableEndOffset");
            });

            for (int attempt = 0; attempt < 2; attempt++) {
                CommandRun failover = run(west, "mirror failover dr --yes");

                assertThat(failover.exitCode()).as(failover.err()).isEqualTo(3);
                assertThat(failover.out()).contains("Completed the failover");
                assertThat(failover.err()).contains("at risk", "middle-0");
            }
        }
    }

    private static CommandRun run(EmbeddedCluster cluster, String command) {
        return CommandRun.of(
                new NetworkClients(), (command + " --bootstrap-server " + cluster.bootstrapServers()).split(" "));
    }
}
