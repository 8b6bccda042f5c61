// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import io.tidemark.engine.memory.TopicTraffic.Kind;
import io.tidemark.engine.monitor.KafkaScrape.Series;
import io.tidemark.engine.observe.Metric;
import io.tidemark.metadata.image.PartitionImage;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Kafka's broker metrics that Tidemark has a true value for, under the names that Strimzi's rules for the JMX exporter give them.
 * A scrape and the reference page are both generated from this table.
 */
final class KafkaMetrics {
    private static final String REPLICAS = "kafka_server_replicamanager_";
    private static final String CONTROLLER = "kafka_controller_kafkacontroller_";
    private static final String PARTITION = "kafka_cluster_partition_";
    private static final String TOPICS = "kafka_server_brokertopicmetrics_";

    static final List<Row> TABLE = Stream.of(controller(), broker(), replicas(), traffic(), process())
            .flatMap(List::stream)
            .toList();

    /** Computes the series of one metric. */
    @FunctionalInterface
    interface Source {
        void read(KafkaScrape scrape, Series out);
    }

    /** @param same the node's own metric with the same value; null if there is none */
    record Row(String name, List<String> labels, @Nullable Metric same, String meaning, Source source) {
        String type() {
            if (name.endsWith("_total")) {
                return "counter";
            }
            // These are the parts of a summary without quantiles.
            return name.startsWith("jvm_gc_") ? "untyped" : "gauge";
        }
    }

    private KafkaMetrics() {}

    private static List<Row> controller() {
        return List.of(
                same(CONTROLLER + "activecontrollercount", Metric.CONTROLLER_ACTIVE),
                cluster(CONTROLLER + "offlinepartitionscount", Metric.CLUSTER_PARTITIONS_LEADERLESS),
                cluster(CONTROLLER + "globalpartitioncount", Metric.CLUSTER_PARTITIONS),
                cluster(CONTROLLER + "fencedbrokercount", Metric.BROKERS_FENCED),
                cluster(
                        CONTROLLER + "activebrokercount",
                        "Brokers that are not fenced",
                        scrape -> scrape.value(Metric.BROKERS) - scrape.value(Metric.BROKERS_FENCED)),
                cluster(CONTROLLER + "globaltopiccount", "Topics", scrape ->
                        (double) scrape.liveTopics().count()),
                cluster(
                        CONTROLLER + "preferredreplicaimbalancecount",
                        "Partitions that their first replica does not lead",
                        scrape -> (double) scrape.partitions()
                                .filter(each -> each.leader() != each.replicas().get(0))
                                .count()),
                cluster(
                        "kafka_controller_controllerstats_uncleanleaderelections_total",
                        "Unclean leader elections",
                        scrape -> scrape.count(Metric.LEADER_ELECTIONS, "unclean")),
                single(
                        "kafka_server_raftmetrics_current_leader",
                        "Node id of the active controller; -1 if this node knows none",
                        scrape -> scrape.view().controllerId()),
                same("kafka_server_raftmetrics_current_epoch", Metric.QUORUM_TERM));
    }

    private static List<Row> broker() {
        return List.of(
                same(REPLICAS + "leadercount", Metric.PARTITIONS_LED),
                same(REPLICAS + "partitioncount", Metric.PARTITIONS),
                same(REPLICAS + "offlinereplicacount", Metric.PARTITIONS_OFFLINE),
                same(REPLICAS + "underminisrpartitioncount", Metric.PARTITIONS_UNDER_MIN_ISR),
                led(
                        REPLICAS + "underreplicatedpartitions",
                        "with fewer in-sync replicas than their replication factor, which a reassignment does not raise",
                        KafkaMetrics::isUnderReplicated),
                led(
                        REPLICAS + "atminisrpartitioncount",
                        "with exactly min.insync.replicas in sync",
                        KafkaMetrics::isAtMinIsr),
                led(
                        REPLICAS + "reassigningpartitions",
                        "with a reassignment in progress",
                        each -> !each.adding().isEmpty() || !each.removing().isEmpty()),
                counter(REPLICAS + "isrshrinks_total", Metric.ISR_SHRINKS),
                counter(REPLICAS + "isrexpands_total", Metric.ISR_EXPANDS),
                single(
                        "kafka_log_logmanager_offlinelogdirectorycount",
                        "1 while the broker's storage is stalled or a log in its only directory has failed. Unlike Kafka, the broker keeps serving the other logs",
                        scrape -> scrape.value(Metric.BROKER_STORAGE_STALLED) == 1
                                ? 1
                                : Math.min(1, scrape.value(Metric.PARTITIONS_OFFLINE))),
                new Row(
                        "kafka_server_socket_server_metrics_connection_count",
                        List.of("listener"),
                        null,
                        "Open gRPC and Kafka connections of clients and nodes, by a listener's name, or DEFAULT, and its port",
                        (scrape, out) -> scrape.connections().forEach((name, count) -> out.add(count, List.of(name)))));
    }

    private static List<Row> replicas() {
        return List.of(
                same("kafka_log_log_size", Metric.LOG_SIZE_BYTES),
                same("kafka_log_log_logstartoffset", Metric.LOG_START_OFFSET),
                same("kafka_log_log_logendoffset", Metric.LOG_END_OFFSET),
                replica(PARTITION + "replicascount", "Replication factor", KafkaMetrics::replicationFactor),
                replica(PARTITION + "insyncreplicascount", "Size of the ISR", each -> each.isr()
                        .size()),
                replica(
                        PARTITION + "underreplicated",
                        "1 if the ISR is smaller than the replication factor",
                        each -> isUnderReplicated(each) ? 1 : 0),
                replica(
                        PARTITION + "atminisr",
                        "1 if the ISR has exactly min.insync.replicas",
                        each -> isAtMinIsr(each) ? 1 : 0),
                replica(
                        PARTITION + "underminisr",
                        "1 if the ISR has fewer than min.insync.replicas",
                        each -> each.isr().size() < each.minIsr() ? 1 : 0));
    }

    private static List<Row> traffic() {
        return List.of(
                topic("bytesin", Kind.BYTES_IN, "Batch bytes appended for producers, without duplicates and imports"),
                topic("messagesin", Kind.RECORDS_IN, "Records in those batches"),
                topic(
                        "bytesout",
                        Kind.BYTES_OUT,
                        "Bytes of records for consumers, share consumers, backups and other clusters' mirrors"),
                topic("totalproducerequests", Kind.WRITES, "Authorized writes, one for each partition of a request"),
                topic(
                        "failedproducerequests",
                        Kind.FAILED_WRITES,
                        "Those that failed, except for a change of leader or topic"),
                topic(
                        "totalfetchrequests",
                        Kind.READS,
                        "Authorized fetches, one for each partition that is read. Unlike in Kafka, those of followers do not count"),
                topic(
                        "failedfetchrequests",
                        Kind.FAILED_READS,
                        "Those that failed, except for a change of leader or topic, or an offset outside the log"));
    }

    private static List<Row> process() {
        return List.of(
                single(
                        "kafka_server_kafkaserver_linux_disk_read_bytes",
                        "Bytes that the process has read from storage; only on Linux",
                        scrape -> ProcessValues.io("read_bytes")),
                single(
                        "kafka_server_kafkaserver_linux_disk_write_bytes",
                        "Bytes that the process has written to storage; only on Linux",
                        scrape -> ProcessValues.io("write_bytes")),
                same("process_open_fds", Metric.FILE_DESCRIPTORS_OPEN),
                same("process_max_fds", Metric.FILE_DESCRIPTORS_MAX),
                single("process_cpu_seconds_total", "CPU time of the process", scrape -> ProcessValues.cpuSeconds()),
                single(
                        "process_start_time_seconds",
                        "Unix time at which the JVM started",
                        scrape -> ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3),
                single("jvm_threads_current", "Live threads", scrape -> ManagementFactory.getThreadMXBean()
                        .getThreadCount()),
                collector("sum", "Time spent in a garbage collector", GarbageCollectorMXBean::getCollectionTime, 1e3),
                collector("count", "Runs of a garbage collector", GarbageCollectorMXBean::getCollectionCount, 1));
    }

    private static int replicationFactor(PartitionImage partition) {
        return partition.replicas().size() - partition.adding().size();
    }

    private static boolean isUnderReplicated(PartitionImage partition) {
        return partition.isr().size() < replicationFactor(partition);
    }

    private static boolean isAtMinIsr(PartitionImage partition) {
        return partition.isr().size() == partition.minIsr();
    }

    private static Row same(String name, Metric own) {
        return new Row(name, own.labels(), own, own.help(), (scrape, out) -> scrape.copy(own, out));
    }

    private static Row counter(String name, Metric own) {
        return new Row(
                name,
                List.of(),
                own,
                own.help(),
                (scrape, out) -> out.add(scrape.isBroker() ? scrape.count(own) : Double.NaN));
    }

    private static Row single(String name, String meaning, ToDoubleFunction<KafkaScrape> value) {
        return new Row(name, List.of(), null, meaning, (scrape, out) -> out.add(value.applyAsDouble(scrape)));
    }

    private static Row cluster(String name, Metric own) {
        Row row = cluster(name, own.help(), scrape -> scrape.value(own));
        return new Row(name, row.labels(), own, row.meaning(), row.source());
    }

    private static Row cluster(String name, String meaning, ToDoubleFunction<KafkaScrape> value) {
        return single(
                name,
                meaning + "; only on the active controller",
                scrape -> scrape.reportsCluster() ? value.applyAsDouble(scrape) : Double.NaN);
    }

    private static Row led(String name, String which, Predicate<PartitionImage> condition) {
        return single(name, "Partitions led here " + which, scrape -> scrape.countLed(condition));
    }

    private static Row replica(String name, String meaning, ToLongFunction<PartitionImage> onLeader) {
        return new Row(
                name,
                Metric.LOG_SIZE_BYTES.labels(),
                null,
                meaning + "; 0 on a follower",
                (scrape, out) -> scrape.eachReplica(onLeader, out));
    }

    private static Row topic(String name, Kind kind, String meaning) {
        return new Row(
                TOPICS + name + "_total",
                List.of("topic"),
                null,
                meaning,
                (scrape, out) -> scrape.eachTopic(kind, out));
    }

    private static Row collector(
            String part, String meaning, ToLongFunction<GarbageCollectorMXBean> value, double divisor) {
        return new Row(
                "jvm_gc_collection_seconds_" + part,
                List.of("gc"),
                null,
                meaning,
                (scrape, out) -> ProcessValues.eachCollector(value, divisor, out));
    }
}
