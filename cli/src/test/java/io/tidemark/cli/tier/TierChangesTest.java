// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator changes a tiered topic or its broker's store. */
@Tag("full")
@Timeout(240)
class TierChangesTest {
    private final Path directory;
    private final Path store;
    private final Site site;

    TierChangesTest(@TempDir Path directory) {
        this.directory = directory;
        this.store = directory.resolve("store");
        this.site = new Site(store);
    }

    @AfterEach
    void stop() {
        site.close();
    }

    @Test
    void aBrokerWithAnotherStoreOrNoneDeletesNothingAndSkipsNothing() throws IOException {
        site.run(0, "topic create orders --partitions 1" + Site.TIERED);
        site.write("orders", "a", 40);
        site.awaitRemote("orders", 0, 20);
        Path other = Files.createDirectory(directory.resolve("other"));

        for (Map.Entry<String, String> wrong :
                List.of(Map.entry(other.toString(), "not this cluster's store"), Map.entry("", "has no remote.log"))) {
            restartWith(wrong.getKey());
            site.write("orders", "b", 40);
            Site.eventually(() -> assertThat(site.run("doctor orders").out()).contains(wrong.getValue()));
            assertThat(site.tier("orders", 0).get("localStartOffset").getAsLong())
                    .isLessThanOrEqualTo(40);
        }
        assertThat(site.objects(other, "orders")).isEmpty();

        restartWith(store.toString());
        site.awaitRemote("orders", 0, 100);
        assertThat(site.read("orders")).hasSize(120);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theOnlyReplicaRepairsItsDiskFromTheStoreAndThenDoesWithoutIt(boolean isReadFirst) {
        site.run(0, "topic create orders --config remote.storage.enable=true --config segment.bytes=65536");
        site.write("orders", "a", 30);
        List<String> written = site.read("orders");
        Site.eventually(() -> assertThat(site.objects(store, "orders")).hasSizeGreaterThan(1));

        site.whileStopped(() -> corruptFirstSegment("orders"));

        if (isReadFirst) {
            assertThat(site.read("orders")).isEqualTo(written);
        }
        site.run(0, "topic alter orders --set remote.storage.enable=false --set remote.log.delete.on.disable=true");
        Site.eventually(() -> assertThat(site.objects(store, "orders")).isEmpty());
        site.whileStopped(() -> {});
        assertThat(site.read("orders")).isEqualTo(written);
    }

    private void corruptFirstSegment(String topic) throws IOException {
        try (Stream<Path> files = Files.walk(site.cluster.dataDirectory(1))) {
            Path segment = files.filter(file -> file.toString().matches(".*/" + topic + "-0\\..*\\.cq4"))
                    .sorted()
                    .findFirst()
                    .orElseThrow();
            byte[] bytes = Files.readAllBytes(segment);
            bytes[
                    new String(bytes, StandardCharsets.ISO_8859_1)
                            .indexOf(new String(
                                    Objects.requireNonNull(
                                            Site.record(topic, 0, "a2").value()),
                                    StandardCharsets.ISO_8859_1))] ^= 1;
            Files.write(segment, bytes);
        }
    }

    private void restartWith(String url) {
        site.cluster.stop(1);
        site.cluster.start(1, Map.of("remote.log.storage.url", url));
        site.cluster.awaitReady();
    }

    @Test
    void aTopicThatWasCompactedIsTieredWithItsGaps() {
        site.run(
                0,
                "topic create users --partitions 1 --config cleanup.policy=compact --config segment.bytes=65536"
                        + " --config min.cleanable.dirty.ratio=0.01");
        site.write("users", "a", 30);
        site.write("users", "b", 10);
        site.write("users", "a", 20);
        site.write("users", "c", 40);
        Site.eventually(() -> assertThat(site.read("users")).hasSize(80));
        List<String> compacted = site.read("users");
        assertThat(site.run(1, "topic alter users --set remote.storage.enable=true"))
                .contains("compact");

        site.run(0, "topic alter users --set cleanup.policy=delete --yes");
        site.run(0, "topic alter users --set remote.storage.enable=true --set local.retention.bytes=65536");

        site.awaitRemote("users", 0, 70);
        assertThat(site.read("users")).isEqualTo(compacted);
        site.run(0, "tier verify");
    }
}
