// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/** The programs of {@code build/install-franz-go}. A variable such as {@code TEST_FRANZ_GO_SWITCH} names another build of one. */
public final class FranzGo {
    public static final String MISSING =
            "run build/install-franz-go where the Go module proxy is reachable; until then no test runs franz-go";

    private FranzGo() {}

    /** The build of {@code NAME.go}; empty if there is none. */
    public static Optional<String> program(String name) {
        Path installed = Path.of(System.getProperty("user.home"), ".cache", "tidemark", "franz-go", name);
        return Optional.ofNullable(System.getenv("TEST_FRANZ_GO_" + name.toUpperCase(Locale.ROOT)))
                .filter(path -> !path.isEmpty())
                .or(() -> Optional.of(installed).filter(Files::isExecutable).map(Path::toString));
    }
}
