// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.tidemark.engine.broker.ConfigException;
import io.tidemark.engine.broker.Node;
import io.tidemark.engine.broker.NodeConfig;
import io.tidemark.engine.broker.StartupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Where a {@link SingleNode} runs: in this JVM, which saves a cold start, or in a process of a distribution. */
interface NodeHost {
    NodeHost THIS_JVM = config -> {
        try {
            return new InJvm(Node.start(NodeConfig.load(config, Map.of(), Map.of("num.shards", "2"))));
        } catch (ConfigException | StartupException e) {
            throw new IOException(e);
        }
    };

    Running start(Path config) throws IOException;

    /** A started node. */
    interface Running {
        /** Fails with the node's log if it has exited. */
        default void assertAlive() {}

        void stopGracefully();

        void kill();
    }

    record InJvm(Node node) implements Running {
        @Override
        public void stopGracefully() {
            node.stop();
        }

        @Override
        public void kill() {
            node.abandon();
        }
    }

    /** Starts processes with the launcher in {@code home}. */
    record Distribution(Path home, String jvmOptions) implements NodeHost {
        Distribution(Path home) {
            this(home, "");
        }

        @Override
        public Running start(Path config) throws IOException {
            Path log = config.resolveSibling("node.log");
            return new OwnProcess(
                    launch(List.of("server", "--config", config.toString(), "--until-input-ends"), log), log);
        }

        Process launch(List<String> words, Path log) throws IOException {
            List<String> line =
                    new ArrayList<>(List.of("bash", home.resolve("tidemark").toString()));
            line.addAll(words);
            ProcessBuilder builder = new ProcessBuilder(line);
            // A killed JVM does not delete the native libraries that it has unpacked.
            Path temporary = Files.createDirectories(log.resolveSibling("tmp"));
            builder.environment()
                    .put("TIDEMARK_JVM_OPTIONS", jvmOptions + " -XX:TieredStopAtLevel=1 -Djava.io.tmpdir=" + temporary);
            return builder.redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
        }
    }

    record OwnProcess(Process process, Path log) implements Running {
        @Override
        public void assertAlive() {
            assertThat(process.isAlive()).as(() -> contentOf(log.toFile())).isTrue();
        }

        @Override
        public void stopGracefully() {
            process.destroy();
            process.onExit().join();
        }

        @Override
        public void kill() {
            process.destroyForcibly().onExit().join();
        }
    }
}
