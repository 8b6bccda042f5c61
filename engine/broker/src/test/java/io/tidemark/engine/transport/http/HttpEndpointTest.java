// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.engine.observe.Snapshots;
import io.tidemark.engine.observe.StateDump;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class HttpEndpointTest {
    private volatile Supplier<String> notReady = () -> "";
    private volatile Supplier<String> metrics = () -> "a_metric 1\n";
    private final HttpEndpoint endpoint = start();

    private HttpEndpoint start() {
        StateDump dump = new StateDump("test", 1, 11, 5, 2, "RUNNING", true, List.of(Snapshots.led(List.of(1, 2, 3))));
        try {
            return HttpEndpoint.start(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    new HttpEndpoint.Pages(() -> metrics.get(), () -> notReady.get(), dump::toJson));
        } catch (IOException failed) {
            throw new IllegalStateException(failed);
        }
    }

    @AfterEach
    void stop() {
        endpoint.close();
    }

    private HttpResponse<String> get(String path) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + endpoint.address().getPort() + path);
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void servesMetricsAsText() throws Exception {
        assertThat(get("/metrics").body()).isEqualTo("a_metric 1\n");
    }

    @Test
    void saysWhyAPageCannotBeShown() throws Exception {
        metrics = () -> {
            throw new IllegalStateException("no numbers");
        };

        assertThat(get("/metrics").statusCode()).isEqualTo(500);
        assertThat(get("/metrics").body()).startsWith("/metrics is unavailable").contains("no numbers");
    }

    @Test
    void isNotReadyWhenTheReadinessCheckThrows() throws Exception {
        notReady = () -> {
            throw new IllegalStateException("no image");
        };

        assertThat(get("/ready").statusCode()).isEqualTo(500);
        assertThat(get("/ready").body()).startsWith("/ready is unavailable").contains("no image");
    }

    @Test
    void saysWhetherTheNodeIsReady() throws Exception {
        assertThat(get("/ready").statusCode()).isEqualTo(200);

        notReady = () -> "broker is FENCED";

        assertThat(get("/ready").statusCode()).isEqualTo(503);
        assertThat(get("/ready").body()).isEqualTo("broker is FENCED\n");
    }

    @Test
    void dumpsEveryPartitionAsJson() throws Exception {
        JsonObject dump = JsonParser.parseString(get("/state").body()).getAsJsonObject();

        JsonObject partition = dump.getAsJsonArray("partitions").get(0).getAsJsonObject();
        assertThat(partition.get("topic").getAsString()).isEqualTo("orders");
        assertThat(partition.getAsJsonObject("state").get("highWatermark").getAsLong())
                .isEqualTo(18);
        assertThat(dump.get("imageIndex").getAsLong()).isEqualTo(5);
    }

    @Test
    @Timeout(30)
    void unfinishedRequestsDoNotBlockAProbe() throws Exception {
        List<Socket> unfinished = new ArrayList<>();
        try {
            for (int i = 0; i < 100; i++) {
                Socket socket = new Socket(
                        InetAddress.getLoopbackAddress(), endpoint.address().getPort());
                unfinished.add(socket);
                socket.getOutputStream().write("GET /rea".getBytes(StandardCharsets.US_ASCII));
            }

            assertThat(get("/ready").statusCode()).isEqualTo(200);
        } finally {
            for (Socket socket : unfinished) {
                socket.close();
            }
        }
    }

    @Test
    void aPathMayHaveASuffix() throws Exception {
        assertThat(get("/readyz").statusCode()).isEqualTo(200);
        assertThat(get("/metrics/?a=b").body()).isEqualTo("a_metric 1\n");
    }

    @Test
    void answers404ForAnythingElse() throws Exception {
        assertThat(get("/nothing").statusCode()).isEqualTo(404);
    }
}
