// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.tier.TierKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a second cluster concludes from the objects of the first. */
@Tag("full")
@Timeout(240)
class TierTakeoverTest {
    private final Path store;
    private final String repo;
    private final Site east;
    private final Site west;

    TierTakeoverTest(@TempDir Path directory) {
        store = directory.resolve("store");
        repo = " --repo " + directory.resolve("backup");
        east = new Site(store);
        west = new Site(store);
    }

    @AfterEach
    void stop() {
        west.close();
        east.close();
    }

    @Test
    void aLaterTakeoverKeepsTheHoldOfAClusterThatHasReturned() throws IOException {
        List<Path> first = fill("first");
        List<Path> second = fill("second");
        east.run(0, "backup run" + repo);
        east.whileStopped(() -> assertThat(restore("first")).contains("taken over from the tier"));
        Site.eventually(() -> assertThat(east.run("doctor first").out()).contains("/owner"));
        Site.eventually(() -> assertThat(west.run("doctor first").out()).contains("has run again"));

        east.cluster.stop(1);
        assertThat(restore("second")).contains("taken over from the tier");
        west.run(0, "topic trim first --all --yes");
        west.run(0, "topic trim second --all --yes");

        Site.eventually(() -> assertThat(second.get(0)).doesNotExist());
        assertThat(first).allMatch(Files::exists);
        assertThat(west.run("doctor first").out()).contains("has run again");
        Files.delete(heartbeat(first.get(0)));
        Site.eventually(() -> assertThat(first.get(0)).doesNotExist());
    }

    @Test
    void aClusterThatUploadedWithoutHeartbeatsKeepsItsObjects() throws IOException {
        Path heartbeat = heartbeat(fill("orders").get(0));
        List<String> written = east.read("orders");
        east.run(0, "backup run" + repo);
        east.cluster.stop(1);
        String[] fields = Files.readString(heartbeat).split(" ", -1);
        fields[1] = String.valueOf(Long.parseLong(fields[1]) - 3_600_000);

        Files.writeString(heartbeat, String.join(" ", fields));
        assertThat(west.run(0, "backup restore --dry-run --from-tier --allow-partial-transactions" + repo))
                .contains("nothing shows that its cluster has stopped");
        Files.delete(heartbeat);
        assertThat(restore("orders")).contains("nothing shows that its cluster has stopped");

        assertThat(west.read("orders")).isEqualTo(written);
    }

    @Test
    void aMountIgnoresARootThatWasNeverCommittedAndFindsRecordsByTime() throws IOException {
        Path partition = Objects.requireNonNull(fill("orders").get(0).getParent());
        Site.eventually(() -> assertThat(partition.resolve("head")).exists());
        Files.write(partition.resolve(new TierKey("", TierKey.Kind.ROOT, 1_000, 1_000, 1).toString()), new byte[16]);
        long middleMs = System.currentTimeMillis() + 1;
        Site.eventually(() -> assertThat(System.currentTimeMillis()).isGreaterThan(middleMs));
        west.run(0, "tier mount orders");

        east.write("orders", "b", 40);

        Site.eventually(() -> assertThat(west.read("orders"))
                .startsWith(east.read("orders").subList(0, 60).toArray(String[]::new)));
        west.run(0, "group reset readers --topic orders --to " + Instant.ofEpochMilli(middleMs) + " --yes");
        assertThat(west.run(0, "group describe readers -o json")).containsPattern("\": ?40\\b");
    }

    private List<Path> fill(String topic) throws IOException {
        east.run(0, "topic create " + topic + " --partitions 1" + Site.TIERED);
        east.write(topic, "a", 40);
        east.awaitRemote(topic, 0, 20);
        return east.objects(store, topic);
    }

    private String restore(String topic) {
        return west.run(
                0,
                "backup restore --yes --from-tier --old-cluster-stopped --allow-partial-transactions --topic " + topic
                        + repo);
    }

    private Path heartbeat(Path object) {
        return store.resolve(store.relativize(object).getName(0)).resolve("heartbeat");
    }
}
