// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.tidemark.engine.broker.config.ConfigKey;
import io.tidemark.engine.monitor.ElectionCounter;
import io.tidemark.engine.monitor.KafkaPage;
import io.tidemark.engine.monitor.KafkaScrape;
import io.tidemark.engine.monitor.Scraper;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.observe.PartitionSnapshot;
import io.tidemark.engine.observe.Samples;
import io.tidemark.engine.observe.StateDump;
import io.tidemark.engine.transport.connection.ConnectionLimits;
import io.tidemark.engine.transport.http.HttpPage;
import io.tidemark.metadata.client.MetadataClient;
import java.io.BufferedWriter;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What the node shows over HTTP. */
final class NodePages implements AutoCloseable {
    private static final Duration SCRAPE_LIMIT = Duration.ofSeconds(3);

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final EngineMetrics metrics = new EngineMetrics(registry);
    private @Nullable Scraper scraper;
    private @Nullable JvmGcMetrics gcMetrics;
    private volatile @Nullable KafkaPage kafkaNames;
    private volatile boolean joined;
    private volatile boolean shuttingDown;

    EngineMetrics metrics() {
        return metrics;
    }

    /** The pages by path. Call once. */
    synchronized Map<String, Supplier<HttpPage>> routes(
            String clusterId, NodeMonitor node, ConnectionLimits connections) {
        node.metadata().addListener(new ElectionCounter(registry));
        if (node.config().get(ConfigKey.METRICS_KAFKA_NAMES_ENABLE)) {
            kafkaNames = new KafkaPage(
                    node.config().nodeId(),
                    node.config().metricsDetailLimit(),
                    node.metadata(),
                    metrics,
                    connections::openByListener);
        }
        Scraper sources = new Scraper(node.sources(), SCRAPE_LIMIT);
        scraper = sources;
        return Map.of(
                "/metrics", () -> scrape(node, sources),
                "/ready", () -> HttpPage.probe("ready", node.notReady().get()),
                "/in-sync", () -> HttpPage.probe("in sync", node.notInSync()),
                "/joined", () -> HttpPage.probe("joined", notJoined(node)),
                "/state",
                        () -> HttpPage.text(
                                200,
                                HttpPage.JSON,
                                dump(clusterId, node.config().nodeId(), node.metadata(), node.broker())
                                        .toJson()));
    }

    void onShutdown() {
        shuttingDown = true;
    }

    /** A node stays joined, so that the failure of other nodes does not take it out of service too. */
    private String notJoined(NodeMonitor node) {
        if (shuttingDown) {
            return "the node is shutting down";
        }
        String problem = joined ? "" : node.notJoined();
        if (problem.isEmpty()) {
            joined = true;
        }
        return problem;
    }

    private HttpPage scrape(NodeMonitor node, Scraper sources) {
        watchJvm();
        Samples samples = sources.scrape();
        node.addStatus(samples);
        KafkaPage kafka = kafkaNames;
        KafkaScrape kafkaScrape = kafka == null ? null : kafka.scrape(samples);
        String meters = registry.scrape();
        return new HttpPage(200, HttpPage.PROMETHEUS, 0, stream -> {
            Writer out = new BufferedWriter(new OutputStreamWriter(stream, StandardCharsets.UTF_8));
            samples.writeTo(out);
            for (var known = meters.lines()
                            .filter(line -> !line.endsWith(" NaN"))
                            .iterator();
                    known.hasNext(); ) {
                out.append(known.next()).append('\n');
            }
            if (kafkaScrape != null) {
                kafkaScrape.writeTo(out);
            }
            out.flush();
        });
    }

    /** From the first look on: a node that starts has more to do than to open the beans of its JVM. */
    private synchronized void watchJvm() {
        if (gcMetrics == null) {
            gcMetrics = new JvmGcMetrics();
            gcMetrics.bindTo(registry);
            new JvmMemoryMetrics().bindTo(registry);
            new ProcessorMetrics().bindTo(registry);
        }
    }

    private static StateDump dump(String clusterId, int nodeId, MetadataClient metadata, @Nullable BrokerRole broker) {
        List<PartitionSnapshot> partitions = broker == null ? List.of() : broker.snapshots();
        return new StateDump(
                clusterId,
                nodeId,
                broker == null ? -1 : broker.brokerEpoch(),
                metadata.image().index(),
                metadata.controllerId(),
                broker == null ? "NONE" : broker.phase(),
                broker != null && broker.isLeaseValid(),
                partitions);
    }

    @Override
    public synchronized void close() {
        if (gcMetrics != null) {
            gcMetrics.close();
        }
        if (scraper != null) {
            scraper.close();
        }
        registry.close();
    }
}
