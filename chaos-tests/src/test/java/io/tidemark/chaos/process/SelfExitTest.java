// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(300)
class SelfExitTest {
    @Test
    void killingANodeThatHasCrashedDoesNotHideTheCrash(@TempDir Path directory) throws IOException {
        Path home = Path.of(System.getProperty("tidemark.home"));
        ClusterSetup setup = new ClusterSetup(home, directory, 1, Storage.PLAIN, List.of(), false, Map.of());
        try (ProcessCluster cluster = ProcessCluster.start(setup, new LoopbackNetwork())) {
            ProcessHandle.current()
                    .children()
                    .filter(child -> child.info().commandLine().orElse("").contains(directory.toString()))
                    .forEach(ProcessHandle::destroyForcibly);
            ProcessCluster.await("the node has exited", Duration.ofSeconds(60), () -> !cluster.isAlive(1));

            cluster.kill(cluster.nodeIds());
            cluster.stop(cluster.nodeIds());

            assertThat(cluster.selfExits()).containsExactly("node 1 ended by itself");
        }
    }
}
