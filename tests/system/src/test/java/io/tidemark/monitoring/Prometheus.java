// SPDX-License-Identifier: Apache-2.0
package io.tidemark.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.command.Polling;
import io.tidemark.metadata.ratis.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;

/** Debian's Prometheus on loopback with the shipped configuration and rules, in which a minute is shortened to three seconds. */
final class Prometheus implements AutoCloseable {
    static final Duration LIMIT = Duration.ofSeconds(60);

    private static final String HANDOVER_LIMIT = "10s";
    private static final int MINUTE_SECONDS = 3;
    static final Path PROGRAM = Path.of(
            System.getenv()
                    .getOrDefault("PROMETHEUS_DIR", System.getProperty("user.home") + "/.cache/tidemark/prometheus"),
            "usr/bin/prometheus");

    private final String address = "127.0.0.1:" + FreePorts.take(1).get(0);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Path log;
    private final Process process;
    private final Thread killOnExit;

    /** Scrapes the given loopback ports, with more YAML for the job. */
    Prometheus(Path directory, List<Integer> ports, String jobSettings) throws IOException {
        assertThat(PROGRAM).as("run build/install-prometheus first").isExecutable();
        List<String> targets =
                ports.stream().map(port -> "'127.0.0.1:" + port + "'").toList();
        String config = Packaged.read("packaging/prometheus/prometheus.yml")
                .replace("scrape_interval: 15s", "scrape_interval: 2s")
                .replace("15s", "1s")
                .replaceFirst("targets: .*", "targets: " + targets);
        Files.writeString(directory.resolve("prometheus.yml"), config + jobSettings.indent(4));
        Files.writeString(directory.resolve("tidemark-rules.yml"), scaled(Packaged.rules()));
        log = directory.resolve("prometheus.log");
        List<String> command = List.of(
                PROGRAM.toString(),
                "--config.file=prometheus.yml",
                "--storage.tsdb.path=tsdb",
                "--web.enable-lifecycle",
                "--web.listen-address=" + address);
        process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        killOnExit = new Thread(process::destroyForcibly);
        Runtime.getRuntime().addShutdownHook(killOnExit);
    }

    /** Scales durations such as {@code 5m} and {@code 1h}, and thresholds such as {@code 5 * 60}. */
    private static String scaled(String shipped) {
        // A handover of the controller takes real seconds, which do not shrink with the rules.
        String rules = shipped.replaceFirst("(?s)(TidemarkNoActiveController.*?for: )1m", "$1" + HANDOVER_LIMIT);
        return Pattern.compile("\\b(\\d+)([mh])\\b")
                .matcher(rules)
                .replaceAll(
                        time -> Integer.parseInt(time.group(1))
                                        * MINUTE_SECONDS
                                        * (time.group(2).equals("h") ? 60 : 1) + "s")
                .replaceAll("\\* 60\\b", "* " + MINUTE_SECONDS);
    }

    void awaitReady() {
        ProcessCluster.await("Prometheus starts", LIMIT, () -> {
            assertThat(process.isAlive()).as(this::log).isTrue();
            return log().contains("Server is ready");
        });
        await("min(up) == 1 and sum(tidemark_controller_active) == 1");
    }

    /** Also waits until no alert is pending. */
    void awaitScraping() {
        awaitReady();
        // The machine's own disk may be low.
        await("absent(ALERTS{alertname!~'TidemarkDisk.*'})");
    }

    /** Removes every target, as service discovery does when the pods are gone. */
    void dropTargets() throws IOException {
        Path config = log.resolveSibling("prometheus.yml");
        Files.writeString(config, Files.readString(config).replaceFirst("targets: .*", "targets: []"));
        HttpRequest reload = HttpRequest.newBuilder(URI.create("http://" + address + "/-/reload"))
                .POST(HttpRequest.BodyPublishers.noBody())
                .timeout(LIMIT)
                .build();
        assertThat(http.sendAsync(reload, HttpResponse.BodyHandlers.discarding())
                        .join()
                        .statusCode())
                .isEqualTo(200);
    }

    /** Waits until the query returns a series. */
    void await(String query) {
        Polling.await().pollInterval(Duration.ofMillis(250)).atMost(LIMIT).untilAsserted(() -> assertThat(query(query))
                .as(() -> query + "; alerts: " + query("ALERTS"))
                .isNotEmpty());
    }

    void awaitFiring(String... alerts) {
        for (String alert : alerts) {
            await("ALERTS{alertstate='firing', cluster='production', alertname='Tidemark" + alert + "'}");
            System.out.println(Instant.now() + " firing: " + alert);
        }
    }

    List<JsonElement> query(String query) {
        URI uri = URI.create(
                "http://" + address + "/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8));
        HttpResponse<String> response = http.sendAsync(
                        HttpRequest.newBuilder(uri).timeout(LIMIT).build(), HttpResponse.BodyHandlers.ofString())
                .join();
        assertThat(response.statusCode()).as("%s: %s", query, response.body()).isEqualTo(200);
        return JsonParser.parseString(response.body())
                .getAsJsonObject()
                .getAsJsonObject("data")
                .getAsJsonArray("result")
                .asList();
    }

    String log() {
        return contentOf(log.toFile());
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        Runtime.getRuntime().removeShutdownHook(killOnExit);
    }
}
