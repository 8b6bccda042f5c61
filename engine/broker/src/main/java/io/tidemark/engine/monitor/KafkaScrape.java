// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.engine.memory.TopicTraffic;
import io.tidemark.engine.observe.Metric;
import io.tidemark.engine.observe.Samples;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.text.Family;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** What one scrape knows, from which the {@link KafkaMetrics} are computed while they are written. */
public final class KafkaScrape {
    private final View view;
    private final Samples own;
    private final MeterRegistry registry;
    private final ListedTopics topics;
    private final Map<String, Integer> connections;

    /** @param controllerId -1 if the node knows none */
    record View(int nodeId, int controllerId, ClusterImage image) {}

    /** Takes the series of one metric. */
    @FunctionalInterface
    interface Series {
        /** NaN means unknown, and leaves no series. */
        void add(double value, List<String> labelValues);

        default void add(double value) {
            add(value, List.of());
        }
    }

    KafkaScrape(View view, Samples own, MeterRegistry registry, ListedTopics topics, Map<String, Integer> connections) {
        this.view = view;
        this.own = own;
        this.registry = registry;
        this.topics = topics;
        this.connections = connections;
    }

    /** Writes the Prometheus text format. */
    public void writeTo(Writer out) throws IOException {
        try {
            for (KafkaMetrics.Row row : KafkaMetrics.TABLE) {
                Family family = new Family(out, row.name(), row.type(), row.meaning(), row.labels());
                row.source().read(this, (value, labels) -> write(family, value, labels));
            }
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
    }

    private static void write(Family family, double value, List<String> labels) {
        try {
            if (!Double.isNaN(value)) {
                family.write(value, labels);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    View view() {
        return view;
    }

    Map<String, Integer> connections() {
        return connections;
    }

    /** The value of one of the node's own gauges without labels; NaN if it is absent. */
    double value(Metric metric) {
        double[] found = {Double.NaN};
        own.forEach(metric, (labels, value) -> found[0] = value);
        return found[0];
    }

    void copy(Metric metric, Series out) {
        own.forEach(metric, (labels, value) -> out.add(value, labels));
    }

    double count(Metric counter, String... labelValues) {
        return counter.counter(registry, labelValues).count();
    }

    /** Only a broker reports its lease. */
    boolean isBroker() {
        return !Double.isNaN(value(Metric.BROKER_LEASE_VALID));
    }

    /** Dashboards sum the cluster-wide values over the nodes, so one node reports them. */
    boolean reportsCluster() {
        return value(Metric.CONTROLLER_ACTIVE) == 1 && !Double.isNaN(value(Metric.CLUSTER_PARTITIONS));
    }

    Stream<TopicImage> liveTopics() {
        return view.image().topics().values().stream().filter(topic -> !topic.isDeleted());
    }

    Stream<PartitionImage> partitions() {
        return liveTopics().flatMap(topic -> topic.partitions().stream());
    }

    /** NaN while the broker does not report its replicas. */
    double countLed(Predicate<PartitionImage> condition) {
        return Double.isNaN(value(Metric.PARTITIONS_LED))
                ? Double.NaN
                : (double) partitions().filter(this::leads).filter(condition).count();
    }

    private boolean leads(PartitionImage partition) {
        return partition.leader() == view.nodeId();
    }

    /** For the replicas that have series of the node's own. As in Kafka, a follower reports 0. */
    void eachReplica(ToLongFunction<PartitionImage> onLeader, Series out) {
        own.forEach(Metric.LOG_SIZE_BYTES, (labels, size) -> {
            int number = Integer.parseInt(labels.get(0));
            TopicImage topic = view.image().topic(labels.get(1));
            if (topic != null && number < topic.partitions().size()) {
                PartitionImage partition = topic.partitions().get(number);
                out.add(leads(partition) ? (double) onLeader.applyAsLong(partition) : 0, labels);
            }
        });
    }

    /** As in Kafka, the series without a topic is the total. */
    void eachTopic(TopicTraffic.Kind kind, Series out) {
        if (isBroker()) {
            out.add((double) topics.total().get(kind));
            topics.listed().forEach(topic -> out.add((double) topic.counts().get(kind), List.of(topic.name())));
        }
    }
}
