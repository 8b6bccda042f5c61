// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.client.admin.Admin;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.AlterMirrorRequest;
import io.tidemark.v1.MirrorNameFence;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands on links that select nothing or share a name. */
@Tag("full")
@Timeout(180)
class SwitchSelectionTest {
    @ParameterizedTest
    @ValueSource(strings = {"failover", "switchover"})
    void aSwitchThatMovesNoTopicExitsWithThree(String operation) {
        try (EmbeddedCluster east = EmbeddedCluster.of(1);
                EmbeddedCluster west = EmbeddedCluster.of(1)) {
            run(east, 0, "topic create orders --partitions 1");
            run(west, 0, "mirror create dr --topic ordres --source " + east.bootstrapServers());

            assertThat(run(west, 3, "mirror " + operation + " dr --yes").err()).contains("has no topic here");
        }
    }

    @Test
    void unfencingLiftsTheFenceOfOneClusterOnly() {
        try (EmbeddedCluster east = EmbeddedCluster.of(1);
                Admin admin = Admin.create(east.clientConfig())) {
            for (String cluster : List.of("north", "west")) {
                admin.mirrors()
                        .alter(AlterMirrorRequest.newBuilder()
                                .setName("dr")
                                .setNameFence(MirrorNameFence.newBuilder()
                                        .setClusterId(cluster)
                                        .setLink("dr")
                                        .setVersion(1)
                                        .setCreatedVersion(1)
                                        .setActive(true)
                                        .addTopics(cluster))
                                .build());
            }

            assertThat(run(east, 1, "mirror unfence dr --yes").err()).contains("north, west", "--target-cluster-id");
            run(east, 1, "mirror unfence dr --yes --target-cluster-id south");
            assertThat(run(east, 0, "mirror unfence dr --yes --target-cluster-id west")
                            .out())
                    .as("documented by a release")
                    .contains("Lifted the fence of mirror dr.");
            run(east, 0, "mirror unfence dr --yes --target-cluster-id west");
            run(east, 1, "mirror unfence dr --yes");

            run(east, 0, "topic create west --partitions 1");
            run(east, 1, "topic create north --partitions 1");
        }
    }

    private static CommandRun run(EmbeddedCluster cluster, int exitCode, String command) {
        CommandRun run = CommandRun.of(
                new NetworkClients(), (command + " --bootstrap-server " + cluster.bootstrapServers()).split(" "));
        assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(exitCode);
        return run;
    }
}
