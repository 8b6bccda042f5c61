// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.cli.Polling;
import io.tidemark.testkit.EmbeddedCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the commands report and offer when the old source does not become a standby. */
@Tag("full")
@Timeout(180)
class IncompleteReversalTest {
    private EmbeddedCluster east;
    private EmbeddedCluster west;

    @BeforeEach
    void start() {
        east = EmbeddedCluster.of(1);
        west = EmbeddedCluster.of(1);
        run(east, 0, "topic create orders --partitions 1");
        run(west, 0, "mirror create dr --sync-interval 100ms --source " + east.bootstrapServers());
        await(west, "copying");
    }

    @AfterEach
    void stop() {
        try {
            west.close();
        } finally {
            east.close();
        }
    }

    @Test
    void aSwitchoverWhoseReversedLinkCannotReachItsSourceExitsWithThree() {
        CommandRun switchover = run(west, 3, "mirror switchover dr --yes --reverse-source " + east.bootstrapServers());

        assertThat(switchover.err()).contains("had no standby", "orders: partition 0 is not copying");
    }

    @Test
    void aFailbackNamesTheTopicThatItsReversedLinkCannotCopy() {
        run(west, 0, "mirror failover dr --no-fence --yes");
        run(west, 0, "topic create tidemark-drill-2 --partitions 1");
        run(west, 0, "mirror alter dr --exclude-topic carts_eu");
        run(east, 0, "topic create carts_eu --partitions 1");
        run(west, 0, "topic create carts.eu --partitions 1");

        assertThat(run(west, 3, "mirror failback dr --yes").err())
                .contains("carts.eu: topic carts.eu collides with carts_eu")
                .doesNotContain("orders:", "drill-2:");
    }

    @Test
    void anOperatorLiftsTheFenceOfALostCluster() {
        run(west, 0, "mirror failover dr --yes");
        await(west, "Source fenced: +yes");
        west.kill(1);
        assertThat(run(east, 1, "topic set-state orders writable").err()).contains("tidemark mirror unfence dr");
        run(east, 1, "mirror unfence other --yes");

        run(east, 0, "mirror unfence dr --yes");
        run(east, 0, "topic set-state orders writable");
        run(east, 0, "topic create carts --partitions 1");
    }

    private static void await(EmbeddedCluster cluster, String expression) {
        Polling.await()
                .untilAsserted(() ->
                        assertThat(run(cluster, "mirror describe dr").out()).containsPattern(expression));
    }

    private static CommandRun run(EmbeddedCluster cluster, int exitCode, String command) {
        CommandRun run = run(cluster, command);
        assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(exitCode);
        return run;
    }

    private static CommandRun run(EmbeddedCluster cluster, String command) {
        return CommandRun.of(
                new NetworkClients(), (command + " --bootstrap-server " + cluster.bootstrapServers()).split(" "));
    }
}
