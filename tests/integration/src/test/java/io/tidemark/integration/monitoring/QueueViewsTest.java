// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.Acknowledgement;
import io.tidemark.client.consumer.ShareConsumer;
import io.tidemark.client.consumer.ShareRecord;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.console.http.ConsoleServer;
import io.tidemark.console.source.ClusterSource;
import io.tidemark.console.view.Routes;
import io.tidemark.integration.Polling;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One {@code ShareConsumer} reads from three brokers, and the console and the metrics add up what they report. */
@Tag("full")
@Timeout(180)
class QueueViewsTest {
    private static final int NODES = 3;
    private static final int JOBS = 12;
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final List<URI> metrics = new ArrayList<>();

    @Test
    void theLagAndTheRecordsInFlightFollowTheAccepts() throws IOException {
        try (EmbeddedCluster cluster = start();
                ClusterSource source = new ClusterSource(cluster.clientConfig());
                ConsoleServer console = new ConsoleServer(0, Routes.of(source));
                ShareConsumer worker =
                        ShareConsumer.create(cluster.clientConfig().with("group.id", "workers"))) {
            fill(cluster, source);
            worker.subscribe(List.of("jobs"));
            List<ShareRecord> jobs = new ArrayList<>();
            Polling.await().until(() -> jobs.addAll(worker.poll(Duration.ofMillis(100))) && jobs.size() == JOBS);
            jobs.stream()
                    .filter(job -> job.record().offset() != 1)
                    .forEach(job -> worker.acknowledge(job, Acknowledgement.ACCEPT));
            worker.commitSync();

            Polling.await().untilAsserted(() -> {
                for (String route : List.of("groups", "group?name=workers")) {
                    assertThat(get(HttpRequest.newBuilder(console.link().resolve("/api/" + route))
                                    .header(
                                            "Authorization",
                                            console.link().getFragment().replace("token=", "Bearer "))))
                            .contains("\"lag\":\"3\",\"type\":\"share\",\"inFlight\":3");
                }
                assertThat(sum("tidemark_group_lag_records\\{.*")).isEqualTo(NODES);
                assertThat(sum("tidemark_share_records_in_flight\\{.*")).isEqualTo(NODES);
                assertThat(sum("tidemark_share_records_total\\{.*accepted.*")).isEqualTo(JOBS - NODES);
                assertThat(sum("tidemark_share_sessions\\b.*")).isEqualTo(NODES);
            });
        }
    }

    private EmbeddedCluster start() throws IOException {
        EmbeddedCluster.Builder builder =
                EmbeddedCluster.builder().nodes(NODES).set("offsets.topic.num.partitions", "1");
        for (int node = 1; node <= NODES; node++) {
            try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                builder.set(node, "metrics.listener", "127.0.0.1:" + free.getLocalPort());
                metrics.add(URI.create("http://127.0.0.1:" + free.getLocalPort() + "/metrics"));
            }
        }
        return builder.start();
    }

    private static void fill(EmbeddedCluster cluster, ClusterSource source) {
        source.admin().createTopic("jobs", NODES, NODES, Map.of());
        try (Producer producer = Producer.create(cluster.clientConfig());
                GroupAdmin groups = source.newGroupAdmin()) {
            groups.alterGroupConfigs("workers", Map.of("share.auto.offset.reset", "earliest"), List.of());
            for (int i = 0; i < JOBS; i++) {
                producer.send(new ProducerRecord(
                                "jobs", OptionalInt.of(i % NODES), OptionalLong.empty(), null, new byte[1], List.of()))
                        .join();
            }
        }
    }

    private double sum(String series) {
        return metrics.stream()
                .flatMap(page -> get(HttpRequest.newBuilder(page)).lines())
                .filter(line -> line.matches(series))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private static String get(HttpRequest.Builder request) {
        return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
    }
}
