// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.tidemark.backup.run.BackupProgress;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Json;
import io.tidemark.engine.transport.http.HttpEndpoint;
import io.tidemark.text.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** The metrics of a running backup. The age is computed at each scrape, so it keeps growing if the backup hangs. */
final class BackupMetrics {
    private static final String PREFIX = "tidemark.backup.";

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Supplier<BackupProgress> status;

    private BackupMetrics(Supplier<BackupProgress> status) {
        this.status = status;
        gauge(
                "restorable.age.seconds",
                "Age of the last point to which all selected topics can be restored",
                BackupMetrics::ageSeconds);
        gauge("lag.offsets", "Offsets known to be unread", progress -> (double) progress.lagOffsets());
        gauge("partitions", "Partitions being backed up", BackupProgress::partitions);
        counter("records", "Records read", BackupProgress::records);
        counter("read.bytes", "Batch bytes read", BackupProgress::readBytes);
        counter("stored.bytes", "Pack bytes committed", BackupProgress::storedBytes);
        counter("commits", "Commits to the repository", BackupProgress::commits);
        counter("gaps", "Times that records were deleted before they were read", BackupProgress::gaps);
    }

    static HttpEndpoint serve(String address, Supplier<BackupProgress> status, BackupReadiness readiness) {
        HttpEndpoint.Pages pages = new HttpEndpoint.Pages(
                new BackupMetrics(status).registry::scrape,
                () -> readiness.notReady(status.get()),
                () -> Json.compact(status.get()));
        try {
            HostPort listener = HostPort.parseListener(address);
            return HttpEndpoint.start(new InetSocketAddress(listener.host(), listener.port()), pages);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("--metrics: " + e.getMessage());
        } catch (IOException e) {
            throw CommandException.failed("cannot serve metrics on " + address + ": " + e.getMessage()
                    + "; choose another --metrics address");
        }
    }

    private static double ageSeconds(BackupProgress progress) {
        return progress.lastRestorableMs() < 0
                ? Double.POSITIVE_INFINITY
                : Math.max(0, System.currentTimeMillis() - progress.lastRestorableMs()) / 1e3;
    }

    private void gauge(String name, String description, ToDoubleFunction<BackupProgress> value) {
        Gauge.builder(PREFIX + name, () -> value.applyAsDouble(status.get()))
                .description(description)
                .register(registry);
    }

    private void counter(String name, String description, ToDoubleFunction<BackupProgress> value) {
        FunctionCounter.builder(PREFIX + name, status, current -> value.applyAsDouble(current.get()))
                .description(description)
                .register(registry);
    }
}
