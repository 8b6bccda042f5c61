// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(300)
class LostQuorumTest {
    @Test
    void aBrokerKeepsItsLogsOutOfAClusterThatItsVotersCreatedAgain(@TempDir Path directory) throws Exception {
        try (Nodes nodes = new Nodes(directory, Map.of("cluster.id", "repair", "format.if.empty", "true"))) {
            nodes.start(1, 2, 3, 4);
            nodes.createTopic("orders", 1, 4, 1, 2, 3, 4);
            Path topics = directory.resolve("node-4").resolve("topics");
            Nodes.await(
                    "node 4 has a log",
                    () -> String.join(" ", topics.toFile().list()).contains("orders"));
            nodes.kill(1, 2, 3, 4);
            for (int voter = 1; voter <= 3; voter++) {
                nodes.loseVolume(voter);
            }

            nodes.start(1, 2, 3);
            nodes.launch(4);

            assertThat(nodes.awaitFault()).contains("knows neither this volume nor any of its 1 log(s)");
            assertThat(topics.toFile().list()).noneMatch(name -> name.endsWith(".stray"));

            nodes.kill(1, 2, 3, 4);
            for (int voter = 1; voter <= 3; voter++) {
                nodes.findVolume(voter);
            }
            nodes.start(1, 2, 3, 4);
            assertThat(topics.toFile().list()).noneMatch(name -> name.endsWith(".stray"));
        }
    }
}
