// SPDX-License-Identifier: Apache-2.0
package io.tidemark.programs;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.metadata.ratis.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A new server of Debian's PostgreSQL with logical decoding, on a free loopback port. */
final class Postgres {
    /** PostgreSQL refuses to run as root. */
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

    final int port = FreePorts.take(1).get(0);
    private final Path directory;
    private final Path programs;
    private final Program server;

    /** The user {@code postgres} must be able to reach the directory's parent. */
    Postgres(Path directory) throws IOException, InterruptedException {
        Optional<Path> installed = Stream.ofNullable(new File("/usr/lib/postgresql").listFiles())
                .flatMap(Arrays::stream)
                .map(version -> version.toPath().resolve("bin"))
                .filter(bin -> Files.exists(bin.resolve("initdb")))
                .max(Path::compareTo);
        assumeTrue(installed.isPresent(), "run build/install-kafka-programs");
        this.programs = installed.orElseThrow();
        this.directory = directory;
        if (IS_ROOT) {
            Files.setOwner(
                    directory,
                    directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("postgres"));
        }
        start("initdb", "--no-sync", "--auth=trust", "--username=postgres", "--encoding=UTF8", "--no-locale", "data")
                .finish();
        server = start("postgres", "-D", "data", "-h", "127.0.0.1", "-p", "" + port, "-k", "", "--wal_level=logical");
    }

    void awaitReady() throws IOException {
        server.await(() -> execute("SELECT 1"));
    }

    void execute(String sql) throws IOException, InterruptedException {
        start("psql", "-X", "-h", "127.0.0.1", "-p", "" + port, "-U", "postgres", "-c", sql)
                .finish();
    }

    private Program start(String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        if (IS_ROOT) {
            command.addAll(List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"));
        }
        command.add(programs.resolve(program).toString());
        command.addAll(List.of(arguments));
        return new Program(directory, command);
    }

    /** A killed server would leave its shared memory behind. */
    void stop() throws IOException, InterruptedException {
        try (server) {
            start("pg_ctl", "stop", "-D", "data", "-m", "immediate").finish();
        }
    }
}
