// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import io.tidemark.chaos.process.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A released version and the files that record it. */
enum Release {
    V0_1_0("0.1.0", "release-0.1.0"),
    V0_2_0("0.2.0", "release-0.2.0"),
    V0_3_0("0.3.0", "release-0.3.0"),
    V0_4_0("0.4.0", "release-0.4.0"),
    V0_5_0("0.5.0", "release");

    static final Release LAST = V0_5_0;

    private final Path baseline;
    private final Path checkout;

    Release(String version, String checkout) {
        this.baseline = Path.of("src/test/resources/compatibility", version);
        this.checkout = Path.of("../../target", checkout).toAbsolutePath();
    }

    boolean hasTransactions() {
        return compareTo(V0_3_0) >= 0;
    }

    Path file(String name) {
        return baseline.resolve(name);
    }

    List<String> lines(String name) throws IOException {
        return Files.readAllLines(file(name + ".txt"));
    }

    Surface surface(String name) throws IOException {
        return Surface.parse(Files.readString(file(name + ".txt")));
    }

    void unpack(String name, Path directory) throws IOException {
        Shell.run("tar", "-xzf", file(name + ".tar.gz").toString(), "-C", directory.toString());
    }

    /** The distribution that {@code build/install-release} builds. */
    Path home() {
        return checkout.resolve("cli/target/tidemark");
    }
}
