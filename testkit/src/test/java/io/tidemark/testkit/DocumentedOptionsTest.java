// SPDX-License-Identifier: Apache-2.0
package io.tidemark.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user's JVM has only the documented options, whereas this build's test JVMs have further ones. */
class DocumentedOptionsTest {
    /** A log opens its Chronicle queue after 1,024 batches. */
    private static final int BATCHES = 1_100;

    @Tag("ci")
    @Test
    void noThreadOfAnEmbeddedNodeDies(@TempDir Path directory) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(EmbeddedCluster.JVM_OPTIONS.split(" ")));
        command.addAll(List.of(
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + directory,
                "-cp",
                System.getProperty("java.class.path"),
                Writes.class.getName()));
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            int exitCode = process.waitFor();

            assertThat(Files.readString(output)).contains("written").doesNotContain("Exception in thread");
            assertThat(exitCode).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    static final class Writes {
        private Writes() {}

        public static void main(String[] arguments) {
            try (var cluster = EmbeddedCluster.of(1);
                    var admin = Admin.create(cluster.clientConfig());
                    var producer = Producer.create(cluster.clientConfig())) {
                admin.createTopic("orders", 1, 1, Map.of());
                for (int batch = 0; batch < BATCHES; batch++) {
                    producer.send(ProducerRecord.of("orders", null, new byte[1]))
                            .join();
                }
            }
            System.out.println("written");
        }
    }
}
