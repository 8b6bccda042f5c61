// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the launcher with a real JVM that prints its final flags instead of starting the command. */
class LauncherSizingTest {
    private final Path home;
    private final Path serverOptions;

    LauncherSizingTest(@TempDir Path directory) throws IOException {
        home = directory.resolve("an installation");
        Files.createDirectories(home.resolve("lib"));
        Path conf = Files.createDirectories(home.resolve("conf"));
        serverOptions = conf.resolve("jvm-server.options");
        Files.copy(Path.of(System.getProperty("tidemark.source", ".."), "tidemark"), home.resolve("tidemark"));
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(Path.of("src/main/distribution/conf"), "*.options")) {
            for (Path file : files) {
                Files.copy(file, conf.resolve(file.getFileName()));
            }
        }
    }

    private String run(int exitCode, String options, String... words) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder("bash", home.resolve("tidemark").toString());
        builder.command().addAll(List.of(words));
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("TIDEMARK_JVM_OPTIONS", options + " -XX:+PrintFlagsFinal -version");
        Process process = builder.redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }

    private static String flag(String name, long mebibytes) {
        return " " + name + " += " + (mebibytes << 20) + " ";
    }

    @Tag("full")
    @ParameterizedTest
    @CsvSource({
        "512m, '', 128, 64",
        "2g, '', 1024, 512",
        "31g, '', 4096, 2048",
        "128g, '', 8192, 4096",
        "64g, -Xmx512m, 512, 512",
        "4g, -Xms2g, 2048, 512",
        "4g, -XX:MaxRAMPercentage=50, 2048, 512",
        "384m, -Xmx64m, 64, 64"
    })
    void derivesTheSizesThatAreNotSet(String memory, String options, long heap, long direct) throws Exception {
        assertThat(run(0, "-XX:MaxRAM=" + memory + " " + options, "server"))
                .containsPattern(flag("MaxHeapSize", heap))
                .containsPattern(flag("MaxDirectMemorySize", direct));
    }

    @ParameterizedTest
    @CsvSource({
        "-Xmx1g, 96, 4",
        "-Xmx16g, 1536, 8",
        "-Xmx1g -XX:NewRatio=3, 256, 1",
        "-Xmx1g -XX:G1HeapRegionSize=8m, 96, 8"
    })
    void limitsTheYoungGenerationUnlessTheOperatorSizesIt(String options, long young, long region) throws Exception {
        assertThat(run(0, "-XX:MaxDirectMemorySize=512m " + options, "server"))
                .containsPattern(flag("MaxNewSize", young))
                .containsPattern(flag("G1HeapRegionSize", region))
                .doesNotContain("warning");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseParallelGC", "-XX:+UseSerialGC", "-XX:+UseZGC", "-XX:-UseG1GC -XX:+UseParallelGC"})
    void leavesTheYoungGenerationToAnotherCollector(String collector) throws Exception {
        Files.writeString(serverOptions, Files.readString(serverOptions).replace("-XX:+UseG1GC", collector));

        assertThat(run(0, "-Xmx1g -XX:MaxDirectMemorySize=512m", "server"))
                .doesNotContainPattern(" MaxNewSize .*command line");
    }

    /** Classes and compiled code grow with the features in use, and a JVM that runs out of room for either can fail. */
    @ParameterizedTest
    @ValueSource(strings = {"dev", "server", "console", "backup"})
    void everyCommandHasTheRoomOfADefaultJvmForClassesAndCompiledCode(String command) throws Exception {
        String flags = run(0, "-Xmx96m -XX:MaxDirectMemorySize=64m", command);

        assertThat(flags).containsPattern(" MaxMetaspaceSize .*\\{default}");
        assertThat(Long.parseLong(flags.replaceFirst("(?s).* ReservedCodeCacheSize += (\\d+) .*", "$1")))
                .isGreaterThanOrEqualTo(240L << 20);
    }

    @Test
    void aServerSaysThatItsClassArchiveIsOutdated() throws Exception {
        Files.createDirectories(home.resolve("cds/17-1"));

        assertThat(run(0, "-Xmx64m -XX:MaxDirectMemorySize=64m", "server"))
                .contains("this start is slower", "archive-classes");
    }

    @Test
    void anEditedFileOverridesTheDefaultsAndTheEnvironmentOverridesTheFile() throws Exception {
        Files.writeString(serverOptions, "-XX:MaxDirectMemorySize=1g\r\n\n\"-Xmx512m\" # not -Xmx4g");

        assertThat(run(0, "-XX:MaxDirectMemorySize=100m", "server"))
                .containsPattern(flag("MaxHeapSize", 512))
                .containsPattern(flag("MaxDirectMemorySize", 100));
    }

    @Test
    void configPrintSeesTheHeapOfTheServer() throws Exception {
        assertThat(run(0, "-XX:MaxRAM=16g", "config", "print")).containsPattern(flag("MaxHeapSize", 2048));
    }

    @Test
    void refusesTooLittleMemoryInOneLine() throws Exception {
        assertThat(run(1, "-XX:MaxRAM=256m", "server"))
                .hasLineCount(1)
                .contains("256 MiB of memory is too little", "at least 448 MiB");
    }
}
