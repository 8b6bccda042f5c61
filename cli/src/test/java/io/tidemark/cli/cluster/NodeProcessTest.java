// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.Polling;
import io.tidemark.engine.log.BootId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** This test's own process, or a shell, passes for the node's. */
class NodeProcessTest {
    private final LocalNode node;

    NodeProcessTest(@TempDir Path directory) {
        this.node = new LocalNode(1, directory, 1, 2, 3, 0);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void isKnownByItsTimeSinceTheBootWhateverTheWallClockSaysNow() throws IOException {
        String ticks = Files.readString(Path.of("/proc/self/stat")).split(" ", -1)[21];
        note(BootId.current() + "+" + ticks);
        assertThat(NodeProcess.find(node)).isPresent();
    }

    @Test
    void anotherProcessWithTheSameIdIsNotTakenForIt() throws IOException {
        note(BootId.current() + "+1");
        assertThat(NodeProcess.find(node)).isEmpty();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aKilledProcessHasEndedEvenIfNothingReapsIt() throws IOException {
        NodeProcess parent = shell("parent", "sleep 600 & echo ready; exec cat;");
        try {
            long pid = parent.handle().children().findFirst().orElseThrow().pid();
            String ticks = Files.readString(Path.of("/proc/" + pid + "/stat")).split(" ", -1)[21];
            Files.writeString(node.processFile(), pid + "\n" + BootId.current() + "+" + ticks + "\n");

            NodeProcess.killAll(List.of(NodeProcess.find(node).orElseThrow()));

            assertThat(NodeProcess.find(node)).isEmpty();
        } finally {
            NodeProcess.killAll(List.of(parent));
        }
    }

    @Test
    void stoppingLeavesTheInputOpenAndKillsOnlyAProcessThatIgnoresTheSignal() throws IOException {
        NodeProcess obedient = shell("obedient", "");
        NodeProcess stubborn = shell("stubborn", "trap '' TERM;");
        try {
            assertThat(NodeProcess.stopAll(List.of(obedient), Duration.ofMinutes(1)))
                    .isZero();
            assertThat(NodeProcess.stopAll(List.of(obedient, stubborn), Duration.ofMillis(100)))
                    .isOne();

            assertThat(obedient.hasExitedGracefully()).isTrue();
            assertThat(stubborn.isAlive()).isFalse();
            assertThat(stubborn.hasExitedGracefully()).isFalse();
        } finally {
            NodeProcess.killAll(List.of(obedient, stubborn));
        }
    }

    /** Like an attached node, it exits with 1 when its input ends. */
    private NodeProcess shell(String name, String prologue) throws IOException {
        Path log = node.directory().resolve(name + ".log");
        List<String> command = List.of("sh", "-c", prologue + " echo ready; read line; exit 1");
        NodeProcess process = NodeProcess.start(NodeLaunch.process(command, node.directory(), log));
        Polling.await().until(() -> Files.readString(log).contains("ready"));
        return process;
    }

    private void note(String birth) throws IOException {
        Files.writeString(node.processFile(), ProcessHandle.current().pid() + "\n" + birth + "\n");
    }
}
