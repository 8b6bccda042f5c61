// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.observe;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the metrics reference. Run with {@code -Dgolden.rewrite=true} after changing {@link Metric}. */
class MetricsPageTest {
    private static final Path PAGE = Path.of("../../docs/reference/metrics.md");
    private static final String INTRODUCTION = """
            # Metrics

            Generated from `Metric` by `MetricsPageTest`.

            Each node serves these at `/metrics` on its [HTTP listener](http.md), with the JVM's memory, garbage collection and CPU
            metrics. **An unknown value is absent, never 0.** [Monitoring](../operations/monitoring.md) covers alerts, the dashboard and
            the limits on the number of series. The [Java client](../guide/java-client.md#metrics) and
            [a running backup](../operations/backup.md#monitoring) have their own metrics.
            """;

    @Test
    void thePageListsEveryMetric() throws IOException {
        StringBuilder page = new StringBuilder(INTRODUCTION);
        for (Metric.Section section : Metric.Section.values()) {
            page.append("\n## ").append(heading(section));
            page.append("\n\n| Metric | Type | Labels | Meaning |\n|---|---|---|---|\n");
            Stream.of(Metric.values())
                    .filter(metric -> metric.section() == section)
                    .forEach(metric -> page.append(row(metric)));
        }
        if (Boolean.getBoolean("golden.rewrite")) {
            Files.writeString(PAGE, page);
        }
        assertThat(Files.readString(PAGE))
                .as("rewrite with -Dgolden.rewrite=true")
                .isEqualTo(page.toString());
    }

    private static String row(Metric metric) {
        String labels = metric.labels().stream().map(label -> "`" + label + "`").collect(Collectors.joining(", "));
        return "| `" + metric.exportedName() + "` | " + metric.type() + " | " + labels + " | " + metric.help() + " |\n";
    }

    private static String heading(Metric.Section section) {
        return switch (section) {
            case CLUSTER ->
                "The cluster\nEvery node reports these, so aggregate them with `max`. The gauges are absent while a node knows no active controller.";
            case QUORUM ->
                "The quorum\nNodes with the quorum role report these. Only the active controller reports on the other voters.";
            case NODE -> "This node";
            case BROKER ->
                "This broker's partitions\nThe gauges cover all local replicas. They are absent while the broker is recovering its logs or is stalled.";
            case REPLICA ->
                "Per replica\nAt most `metrics.replica.limit` replicas are listed. The leader reports the lag of the follower in the `replica` label.";
            case GROUP ->
                "Consumer groups\nA group's coordinator reports the lag of the partitions with a committed offset, for gRPC and Kafka consumers alike."
                        + " The lag of a [share group](../guide/queues.md) leaves out its finished records. Partition leaders report the `tidemark_share_` series,"
                        + " and forget a group that has not fetched for a minute, unless its dead letters are waiting.";
            case TRANSACTION -> "Transactions\nEach broker reports the transactional ids that it coordinates.";
            case REQUEST ->
                "Requests\nThe `code` label is an [error code](errors.md), a gRPC status or a Kafka error name. A series appears with its first error.";
            case SECURITY -> "Security\nEach of these exists only on a node that uses the feature.";
            case MIRROR ->
                "Mirroring\nThe target's partition leaders report these once the cluster has a [link](../operations/mirroring.md).";
            case TIER ->
                "Tiered storage\nBrokers with a [store](../operations/tiering.md) report these. The sizes of logs count only local bytes.";
        };
    }
}
