// SPDX-License-Identifier: Apache-2.0
package io.tidemark.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Builds the example project with Maven, so that Spring Boot's BOM really overrides the versions of Netty, gRPC and protobuf.
 * The libraries are put into the local repository under a unique version for the duration of the test.
 */
@Tag("full")
class SpringBootExampleTest {
    private static final List<String> MODULES = List.of(
            "proto",
            "libraries/base",
            "libraries/pki",
            "libraries/tls",
            "metadata-quorum",
            "engine/core",
            "engine/broker",
            "libraries/client",
            "libraries/backup",
            "engine/tier",
            "engine/mirror",
            "engine/kafka",
            "testkit");

    private final String version = "0-test-" + UUID.randomUUID();
    /** Surefire sets this property. */
    private final Path repository =
            Path.of(System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository"));

    private final List<Path> installed = new ArrayList<>();

    @TempDir
    Path project = Path.of("");

    static String[] springBootVersions() {
        return System.getProperty("spring-boot.versions", "3.5.16,4.1.0,4.2.0").split(",", -1);
    }

    @ParameterizedTest
    @MethodSource("springBootVersions")
    void theExamplePassesItsTestQuietly(String springBoot) throws Exception {
        Shell shell = new Shell(project);
        installPom("tidemark", Shell.CHECKOUT);
        for (String module : MODULES) {
            Path source = Shell.CHECKOUT.resolve(module);
            String artifact = module.equals("engine/broker")
                    ? "engine"
                    : source.getFileName().toString();
            shell.run(
                    "jar -c0f \"$1.jar\" -C \"$2/target/classes\" .",
                    installPom("tidemark-" + artifact, source),
                    source);
        }
        shell.run("cp -r \"$1\"/docs/examples/spring-boot/{pom.xml,src} .", Shell.CHECKOUT);

        String output = shell.run(
                "mvn -B -ntp test \"$@\"",
                "-Dspring-boot.version=" + springBoot,
                "-Dtidemark.version=" + version,
                "-Dmaven.repo.local=" + repository);

        assertThat(output).contains("(v" + springBoot + ")", "Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
        assertThat(output.lines()).hasSizeLessThan(500);
    }

    /** Returns the artifact's path without an extension. */
    private Path installPom(String artifact, Path source) throws IOException {
        Path directory = repository.resolve("io/tidemark").resolve(artifact).resolve(version);
        installed.add(Files.createDirectories(directory));
        String pom = Files.readString(source.resolve("pom.xml")).replaceFirst("<version>[^<]+", "<version>" + version);
        Files.writeString(directory.resolve(artifact + "-" + version + ".pom"), pom);
        return directory.resolve(artifact + "-" + version);
    }

    @AfterEach
    void uninstall() throws Exception {
        new Shell(project).run("rm -rf -- \"$@\"", installed.toArray());
    }
}
