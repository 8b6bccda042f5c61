// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.engine.memory.TopicTraffic;
import io.tidemark.engine.memory.TopicTraffic.Kind;
import io.tidemark.engine.observe.Metric;
import io.tidemark.engine.observe.Samples;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.RecoveryState;
import io.tidemark.metadata.image.Tables;
import io.tidemark.metadata.image.TopicImage;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/** Also generates the reference page. Run with {@code -Dgolden.rewrite=true} after changing {@link KafkaMetrics}. */
class KafkaMetricsTest {
    private static final Path PAGE = Path.of("../../docs/reference/kafka-metrics.md");
    private static final String INTRODUCTION = """
            # Metrics under Kafka's names

            Generated from `KafkaMetrics` by `KafkaMetricsTest`.

            With [`metrics.kafka.names.enable`](../operations/kafka-monitoring.md#strimzis-dashboard-and-alerts), a node serves these beside
            [its own metrics](metrics.md). An unknown value is absent. At most `metrics.replica.limit` replicas have the series with a
            `partition` label. At most `metrics.detail.limit` topics have the other series with a `topic` label: those with the most bytes.
            The series without that label is the total of all topics.

            | Kafka's name | Type | Labels | Same value as | Meaning |
            |---|---|---|---|---|
            """;
    private static final UUID ORDERS = new UUID(1, 1);
    private static final UUID QUIET = new UUID(2, 2);

    private final Samples own = new Samples();
    private final TopicTraffic traffic = new TopicTraffic();

    @Test
    void thePageListsEveryMetric() throws IOException {
        StringBuilder page = new StringBuilder(INTRODUCTION);
        for (KafkaMetrics.Row row : KafkaMetrics.TABLE) {
            String labels =
                    row.labels().stream().map(label -> "`" + label + "`").collect(Collectors.joining(", "));
            Metric same = row.same();
            page.append(String.join(
                    " | ",
                    "| `" + row.name() + "`",
                    row.type(),
                    labels,
                    same == null ? "" : "`" + same.exportedName() + "`",
                    row.meaning() + " |\n"));
        }
        if (Boolean.getBoolean("golden.rewrite")) {
            Files.writeString(PAGE, page);
        }
        assertThat(Files.readString(PAGE))
                .as("rewrite with -Dgolden.rewrite=true")
                .isEqualTo(page.toString());
        assertThat(KafkaMetrics.TABLE).map(KafkaMetrics.Row::name).doesNotHaveDuplicates();
    }

    @Test
    void aPartitionCountsOnItsLeaderAndAReassignmentIsNoShortage() throws IOException {
        own.add(Metric.PARTITIONS_LED, 3);
        List.of("0", "1", "2", "3").forEach(number -> own.add(Metric.LOG_SIZE_BYTES, 9, number, "orders"));

        assertThat(series(
                        partition(List.of(1, 2), List.of(3)),
                        partition(List.of(1, 2), List.of()),
                        partition(List.of(1), List.of()),
                        partition(List.of(2), List.of())))
                .contains(
                        "kafka_server_replicamanager_underreplicatedpartitions 2.0",
                        "kafka_server_replicamanager_atminisrpartitioncount 2.0",
                        "kafka_server_replicamanager_reassigningpartitions 1.0",
                        "kafka_cluster_partition_replicascount{partition=\"0\",topic=\"orders\"} 2.0",
                        "kafka_cluster_partition_underminisr{partition=\"2\",topic=\"orders\"} 1.0",
                        "kafka_cluster_partition_underminisr{partition=\"3\",topic=\"orders\"} 0.0",
                        "kafka_log_log_size{partition=\"3\",topic=\"orders\"} 9.0");
    }

    @Test
    void aStandbyControllerWithStalledStorageOmitsWhatItDoesNotKnow() throws IOException {
        own.add(Metric.CONTROLLER_ACTIVE, false);
        own.add(Metric.CLUSTER_PARTITIONS, 1);
        own.add(Metric.CLUSTER_PARTITIONS_LEADERLESS, 1);
        own.add(Metric.BROKER_STORAGE_STALLED, true);

        assertThat(series(partition(List.of(1), List.of())))
                .filteredOn(line -> line.matches("kafka_(controller|log|cluster|server_replicamanager).*"))
                .containsExactly(
                        "kafka_controller_kafkacontroller_activecontrollercount 0.0",
                        "kafka_log_logmanager_offlinelogdirectorycount 1.0");
    }

    @Test
    void theBusiestTopicsAreListedAndTheTotalCoversAll() throws IOException {
        own.add(Metric.BROKER_LEASE_VALID, true);
        traffic.enable();
        traffic.add(QUIET, Kind.BYTES_IN, 1);
        traffic.add(ORDERS, Kind.BYTES_IN, 20);
        traffic.add(new UUID(3, 3), Kind.BYTES_IN, 300);

        assertThat(series())
                .filteredOn(line -> line.contains("bytesin"))
                .containsExactly(
                        "kafka_server_brokertopicmetrics_bytesin_total 321.0",
                        "kafka_server_brokertopicmetrics_bytesin_total{topic=\"orders\"} 20.0");
    }

    /** Has the replicas 1, 2 and 3, and needs two of them. The first in-sync replica leads. */
    private static PartitionImage partition(List<Integer> isr, List<Integer> adding) {
        return new PartitionImage(
                List.of(1, 2, 3),
                adding,
                List.of(),
                isr,
                List.of(),
                List.of(),
                isr.get(0),
                0,
                0,
                2,
                RecoveryState.RECOVERED,
                -1,
                0,
                List.of(),
                1,
                Collections.emptySortedMap());
    }

    /** As node 1, which lists one topic. */
    private List<String> series(PartitionImage... partitions) throws IOException {
        ClusterImage image = new ClusterImage(
                9,
                "cluster",
                TreePMap.empty(),
                TreePMap.from(Map.of(
                        ORDERS, new TopicImage(ORDERS, "orders", List.of(partitions), new TreeMap<>()),
                        QUIET, new TopicImage(QUIET, "quiet", List.of(), new TreeMap<>()))),
                TreePMap.from(Map.of("orders", ORDERS, "quiet", QUIET)),
                TreePMap.empty(),
                0,
                FeatureLevel.LATEST,
                Tables.EMPTY);
        StringWriter text = new StringWriter();
        new KafkaScrape(
                        new KafkaScrape.View(1, 2, image),
                        own,
                        new SimpleMeterRegistry(),
                        ListedTopics.of(traffic, image, 1),
                        Map.of())
                .writeTo(text);
        return text.toString().lines().filter(line -> !line.startsWith("#")).toList();
    }
}
