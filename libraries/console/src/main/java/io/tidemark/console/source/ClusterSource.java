// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.source;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.admin.LagCounts;
import io.tidemark.client.admin.RetractionClient;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.IsolationLevel;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The console's clients, which all use the caller's settings and credentials. Methods block. Thread-safe. */
public final class ClusterSource implements AutoCloseable {
    /** Two nodes may serve one topology, so its topics can be older than its metadata index. This bounds the error. */
    private static final long TOPICS_AGE_MS = 2_000;

    private final KnownBrokers brokers;
    private final Cached<Topology> topology;
    private final Cached<DiskUsage> usage;

    // Used only under the lock of the topology's cache.
    private @Nullable Topology last;
    private long lastExpiryMs;

    public ClusterSource(ClientConfig config) {
        brokers = new KnownBrokers(config.with("follow.redirects", "false"));
        topology = new Cached<>(Duration.ofMillis(200), this::readTopology);
        usage = new Cached<>(
                Duration.ofSeconds(5),
                () -> DiskUsage.read(admin(), topology().cluster().getBrokersList()));
    }

    /** The client for one request; it may be replaced later. */
    public Admin admin() {
        return brokers.admin();
    }

    /** The caller closes it. */
    public GroupAdmin newGroupAdmin() {
        return GroupAdmin.create(currentConfig());
    }

    public Topology topology() {
        return topology.get();
    }

    /** Queries the cluster, so that a missing topic and a forbidden one fail with their own errors. */
    public TopicDescription topic(String name) {
        return admin().describeTopics(List.of(name)).get(0);
    }

    /** A topic's retractions, with the reinstated ones. */
    public List<Retraction> retractions(String topic) {
        try (RetractionClient client = new RetractionClient(currentConfig())) {
            return client.list(List.of(topic(topic).getTopicId()));
        }
    }

    /** How many records follow these offsets. */
    public LagCounts lagCounts(List<CommittedOffset> offsets) {
        return LagCounts.read(currentConfig(), offsets);
    }

    /** Never fails, because views are useful without sizes. */
    public DiskUsage usage() {
        try {
            return usage.get();
        } catch (TidemarkException e) {
            return DiskUsage.UNKNOWN;
        }
    }

    /** The ranges up to the last stable offsets. Omits partitions without a leader, and is empty if a leader does not respond. */
    public Map<TopicPartition, OffsetRange> offsets(Stream<TopicPartition> partitions) {
        return offsets(partitions, this::newConsumer);
    }

    /** Like {@link #offsets}, up to the high watermarks. */
    public Map<TopicPartition, OffsetRange> uncommittedOffsets(Stream<TopicPartition> partitions) {
        return offsets(partitions, () -> newConsumer(IsolationLevel.READ_UNCOMMITTED));
    }

    private Map<TopicPartition, OffsetRange> offsets(Stream<TopicPartition> partitions, Supplier<Consumer> consumers) {
        List<TopicPartition> readable =
                partitions.distinct().filter(topology()::isReadable).toList();
        try (Consumer consumer = consumers.get()) {
            return OffsetRange.lookUp(consumer, readable);
        } catch (TidemarkException e) {
            return Map.of();
        }
    }

    /** A consumer outside any group that decodes one record at a time. The caller closes it. */
    public Consumer newConsumer() {
        return newConsumer(IsolationLevel.READ_COMMITTED);
    }

    /** Like {@link #newConsumer()}, at any isolation level. */
    public Consumer newConsumer(IsolationLevel isolation) {
        return Consumer.create(currentConfig()
                .with("follow.redirects", "false")
                .with("isolation.level", isolation.name().toLowerCase(Locale.ROOT))
                .with("max.poll.records", "1")
                .with("max.partition.fetch.bytes", "262144")
                .with("fetch.min.bytes", "1")
                .with("fetch.max.wait.ms", "10")
                .with("auto.offset.reset", "earliest"));
    }

    private ClientConfig currentConfig() {
        return brokers.unfenced(topology().cluster());
    }

    /** The topics are large, so they are reused while the metadata index is unchanged. */
    private Topology readTopology() {
        DescribeClusterResponse cluster = admin().describeCluster();
        brokers.update(cluster);
        if (last == null || !last.cluster().equals(cluster) || MonotonicClock.nowMs() >= lastExpiryMs) {
            // A node that started without a quorum cannot list topics.
            last = Topology.of(
                    cluster,
                    cluster.getStarting() || cluster.getBrokersCount() == 0
                            ? List.of()
                            : admin().describeTopics(List.of()));
            lastExpiryMs = MonotonicClock.nowMs() + TOPICS_AGE_MS;
        }
        return last;
    }

    @Override
    public void close() {
        brokers.close();
    }
}
