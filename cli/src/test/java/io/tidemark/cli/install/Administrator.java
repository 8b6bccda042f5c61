// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandRun;
import io.tidemark.cli.FakeCluster;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Runs the commands of this package with a home directory and an environment of its own. */
record Administrator(Path home) {
    static final String THREE_HOSTS = "--host one=a,two=b,three=c --repo /mnt/backup";
    static final String SECRET = "se$cr\"e't\\`x`";
    private static final Path CHECKOUT = Path.of(System.getProperty("tidemark.source", ".."));

    Path profile() {
        return home.resolve(".config/tidemark/profiles/prod");
    }

    Path bundle(String host) {
        return profile().resolve("bundles/" + host + ".zip");
    }

    CommandRun tryInit(String options) {
        String file = home.resolve("key").toString();
        Map<String, String> environment = Map.of(
                "HOME", home.toString(),
                "AWS_SECRET_ACCESS_KEY", SECRET,
                "AWS_ACCESS_KEY_ID", "id",
                "AWS_DEFAULT_PROFILE", "mine",
                "AWS_WEB_IDENTITY_TOKEN_FILE", file,
                "AZURE_CLIENT_CERTIFICATE_PATH", file,
                "GOOGLE_APPLICATION_CREDENTIALS", file);
        return run(CHECKOUT, session -> new ClusterInit(session, environment), "prod " + options);
    }

    CommandRun init(String options) {
        CommandRun run = tryInit(options);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }

    static CommandRun run(Path distribution, Function<Session, Object> command, String words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(out, err, false, false);
        System.setProperty("tidemark.home", distribution.toString());
        try {
            int exitCode = new CommandLine(command.apply(new Session(terminal, new FakeCluster())))
                    .setExecutionExceptionHandler((failure, line, parsed) -> {
                        terminal.error(String.valueOf(failure.getMessage()));
                        return failure instanceof CommandException known ? known.exitCode() : 1;
                    })
                    .execute(words.strip().split(" ", -1));
            return new CommandRun(exitCode, out.toByteArray(), err.toString(StandardCharsets.UTF_8));
        } finally {
            System.clearProperty("tidemark.home");
        }
    }

    /** Every file below a directory, with its content. */
    static Map<Path, String> contents(Path directory) throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file, Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return contents;
    }
}
