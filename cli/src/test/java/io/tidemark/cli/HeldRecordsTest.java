// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.testkit.EmbeddedCluster;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the commands claim while a transaction holds records. */
@Tag("full")
@Timeout(120)
class HeldRecordsTest {
    private static CommandRun run(EmbeddedCluster cluster, int exitCode, String command) {
        CommandRun run =
                CommandRun.of(new NetworkClients(), (command + " --bootstrap-server " + cluster.address(1)).split(" "));
        assertThat(run.exitCode()).as("%s: %s", command, run.err()).isEqualTo(exitCode);
        return run;
    }

    private static TransactionalProducer producer(EmbeddedCluster cluster) {
        return TransactionalProducer.create(
                cluster.clientConfig().with("transactional.id", "shop").with("transaction.timeout.ms", "10m"));
    }

    private static void open(TransactionalProducer producer) {
        producer.begin();
        producer.send(ProducerRecord.of("held", null, new byte[1])).join();
    }

    @Test
    void aTrimNamesTheTransactionAndSucceedsRightAfterItsAbort() {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1, Map.of("transaction.state.log.num.partitions", "1"));
                Admin admin = Admin.create(cluster.clientConfig())) {
            admin.createTopic("held", 1, 1, Map.of());
            try (TransactionalProducer producer = producer(cluster)) {
                open(producer);
                long producerId =
                        admin.transactions().describe("shop").getProducer().getProducerId();
                assertThat(run(cluster, 1, "topic trim held --before 1 --yes").err())
                        .contains("producer " + producerId + " has an open transaction from offset 0", "abort");
                assertThat(run(cluster, 1, "topic trim held --all --yes").err()).contains("held-0 from offset 0");

                assertThat(run(cluster, 0, "transaction abort shop --yes").out())
                        .contains("Aborted");

                assertThat(run(cluster, 0, "transaction describe shop").out()).contains("complete-abort");
                assertThat(run(cluster, 0, "topic trim held --all --yes").out()).contains("begins at offset 2");
            }
        }
    }

    @Test
    void anAbortWhoseMarkerCannotBeStoredIsNotReportedAsDone() {
        try (EmbeddedCluster cluster = EmbeddedCluster.builder()
                        .nodes(3)
                        .set("transaction.state.log.num.partitions", "1")
                        .start();
                Admin admin = Admin.create(cluster.clientConfig())) {
            admin.createTopic("held", 1, 3, Map.of("min.insync.replicas", "3"));
            try (TransactionalProducer producer = producer(cluster)) {
                open(producer);
                cluster.stop(3);

                CommandRun abort =
                        run(cluster, 1, "transaction abort shop --yes --client-config default.api.timeout.ms=5000");

                assertThat(abort.out()).doesNotContain("Aborted");
                assertThat(abort.err()).contains("can no longer commit", "has not ended");
            }
        }
    }
}
