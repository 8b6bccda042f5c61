// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.run.BackupProgress;
import io.tidemark.engine.transport.http.HttpEndpoint;
import io.tidemark.metadata.ratis.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class BackupMetricsTest {
    @Test
    void theAgeIsInfiniteUntilAPointIsRestorableAndEveryMetricIsDocumented() throws IOException {
        AtomicLong restorableMs = new AtomicLong(-1);
        try (HttpEndpoint endpoint = BackupMetrics.serve(
                "127.0.0.1:" + FreePorts.take(1).get(0),
                () -> new BackupProgress(1, 2, 3, 4, 5, 6, 7, restorableMs.get()),
                new BackupReadiness())) {
            assertThat(scrape(endpoint)).containsEntry("tidemark_backup_restorable_age_seconds", "+Inf");
            restorableMs.set(System.currentTimeMillis() - 3_600_000);
            Map<String, String> metrics = scrape(endpoint);
            assertThat(Double.parseDouble(metrics.getOrDefault("tidemark_backup_restorable_age_seconds", "0")))
                    .isBetween(3_600.0, 7_200.0);
            assertThat(metrics).containsEntry("tidemark_backup_gaps_total", "7.0");
            assertThat(Files.readString(Path.of("../docs/operations/backup.md")))
                    .contains(metrics.keySet());
        }
    }

    private static Map<String, String> scrape(HttpEndpoint endpoint) throws IOException {
        try (InputStream page = URI.create(
                        "http://127.0.0.1:" + endpoint.address().getPort() + "/metrics")
                .toURL()
                .openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split(" ", 2))
                    .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
        }
    }
}
