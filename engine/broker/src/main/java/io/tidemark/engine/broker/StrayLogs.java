// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the quarantined logs of a data directory. Reads the disk each time, because the operator removes them. */
final class StrayLogs {
    private static final Logger LOG = LoggerFactory.getLogger(StrayLogs.class);

    private StrayLogs() {}

    static int count(Path dataDirectory) throws IOException {
        try (Stream<Path> entries = Files.list(dataDirectory.resolve("topics"))) {
            return (int)
                    entries.filter(entry -> entry.toString().endsWith(".stray")).count();
        }
    }

    /** Logs a warning if there are any. */
    static void report(Path dataDirectory) throws IOException {
        int count = count(dataDirectory);
        if (count > 0) {
            LOG.warn(
                    "{} contains {} quarantined log(s) named *.stray, which are never deleted automatically. See"
                            + " docs/operations/failures.md#stray-logs",
                    dataDirectory.resolve("topics"),
                    count);
        }
    }
}
