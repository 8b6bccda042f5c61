// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.api.client.http.HttpTransport;
import io.tidemark.backup.store.CreateProbe;
import io.tidemark.backup.store.StoreException.Kind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class GcsContractTest extends CloudContract {
    private GcsServer gcs;

    @BeforeAll
    void start() throws IOException {
        gcs = new GcsServer();
    }

    @AfterAll
    void stop() {
        gcs.close();
    }

    @Override
    Loopback server() {
        return new Loopback("gs", gcs.port());
    }

    @Test
    void theProbeDetectsAStoreThatIgnoresTheCondition() throws IOException {
        FaultyProxy.Fault unconditional =
                (request, server) -> server.send(request.replace("ifGenerationMatch", "ignored"));
        withFaults("", unsafe -> assertThat(CreateProbe.isAtomic(unsafe)).isFalse(), unconditional, unconditional);
    }

    /** The library would log the Authorization header, and the requests for tokens with their keys. */
    @Test
    void requestsAreNotLoggedAtAnyLevel() {
        Logger logger = Logger.getLogger(HttpTransport.class.getName());
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        StreamHandler handler = new StreamHandler(log, new SimpleFormatter());
        handler.setLevel(Level.ALL);
        logger.setLevel(Level.ALL);
        logger.addHandler(handler);
        try {
            store.createIfAbsent("a", CONTENT);
        } finally {
            logger.setLevel(null);
            logger.removeHandler(handler);
            handler.close();
        }

        assertThat(log.toString(StandardCharsets.UTF_8))
                .doesNotContain("Authorization")
                .isEmpty();
    }

    @Test
    void anIgnoredRangeIsNotReturnedAsData() throws IOException {
        store.createIfAbsent("a", CONTENT);
        withFaults(
                "",
                faulty -> assertFails(Kind.MISCONFIGURED, () -> faulty.get("a", 5, 5)),
                (request, server) -> server.send(request.replace("Range:", "Ignored:")));
    }

    @Test
    void aRetentionPolicyIsNotAPermissionError() throws IOException {
        String error =
                "{\"error\": {\"message\": \"Retained\", \"errors\": [{\"reason\": \"retentionPolicyNotMet\"}]}}";
        withFaults(
                "",
                locked -> assertFails(Kind.LOCKED, () -> locked.delete("a")),
                FaultyProxy.reply("403 Forbidden\r\nContent-Type: application/json", error));
    }

    @Test
    void anEarlierStateIsReadFromTheGenerationThatWasLiveThen() throws IOException {
        String generation = "{\"name\": \"" + name
                + "/a\", \"size\": \"3\", \"generation\": \"%d\", \"timeCreated\": \"%s\", \"timeDeleted\": \"%s\"}";
        String listing = "{\"kind\": \"storage#objects\", \"items\": ["
                + generation.formatted(71, "2020-01-01T00:00:00Z", "2021-01-01T00:00:00Z") + ", "
                + generation.formatted(72, "2021-01-01T00:00:00Z", "2022-01-01T00:00:00Z") + "]}";
        long timeMs = Instant.parse("2020-06-01T00:00:00Z").toEpochMilli();
        withFaults(
                "",
                versioned -> assertThat(versioned.asOf(timeMs).get("a")).containsExactly('o', 'l', 'd'),
                (request, server) -> FaultyProxy.reply(
                                "200 OK\r\nContent-Type: application/json",
                                request.contains("versions=true") ? listing : "{}")
                        .respond(request, server),
                (request, server) -> FaultyProxy.reply("200 OK", request.contains("generation=71") ? "old" : "new")
                        .respond(request, server));
    }
}
