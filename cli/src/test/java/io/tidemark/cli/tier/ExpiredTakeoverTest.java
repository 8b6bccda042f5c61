// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A restore from a store that has deleted records since the backup. The old cluster never writes to the copy that the new one uses. */
@Tag("ci")
@Timeout(240)
class ExpiredTakeoverTest {
    @Test
    void aTopicAtItsRetentionIsTakenOverOnceItsClusterHasStopped(@TempDir Path directory) throws IOException {
        Path store = directory.resolve("store");
        Path copy = directory.resolve("copy");
        String restore = "backup restore --from-tier --repo " + directory.resolve("backup");
        try (Site east = new Site(store);
                Site west = new Site(copy)) {
            for (String topic : List.of("full", "lagging", "trimmed", "lowered")) {
                east.run(0, "topic create " + topic + " --partitions 1" + Site.TIERED);
                east.write(topic, "a", 60);
                east.awaitRemote(topic, 0, 40);
            }
            east.run(0, "group reset slow --topic lagging --to earliest --yes");
            east.run(0, "topic trim lagging --before 2 --yes");
            east.run(0, "topic alter full --set retention.bytes=650000 --yes");
            east.run(0, "topic alter lagging --set retention.bytes=650000 --yes");
            east.run(0, "topic alter trimmed --set retention.bytes=1000000 --yes");
            east.run(0, "topic alter lowered --set retention.bytes=1000000 --yes");
            east.run(0, "backup run --repo " + directory.resolve("backup"));
            List<String> trimmed = east.read("trimmed");
            east.run(0, "topic trim trimmed --before 20 --yes");
            east.run(0, "topic alter lowered --set retention.bytes=650000 --yes");
            for (String topic : List.of("full", "lagging", "trimmed", "lowered")) {
                Path first = topic.equals("trimmed")
                        ? null
                        : east.objects(store, topic).get(0);
                east.write(topic, "b", 30);
                east.awaitRemote(topic, 0, 70);
                Site.eventually(() ->
                        assertThat(first == null || Files.notExists(first)).isTrue());
            }
            List<String> kept = east.read("full").stream()
                    .filter(line -> line.contains(" a"))
                    .toList();
            Path confirmed =
                    copy.resolve(store.relativize(east.objects(store, "full").get(0)));
            Path doubted =
                    copy.resolve(store.relativize(east.objects(store, "lagging").get(0)));
            east.whileStopped(() -> copy(store, copy));

            assertThat(west.run(0, restore)).contains("still runs", "Nothing can be taken");
            east.cluster.stop(1);

            assertThat(west.run(0, restore + " --topic full --old-cluster-stopped --yes"))
                    .contains("taken over from the tier", "full-0 begins at offset");
            assertThat(west.read("full")).endsWith(kept.toArray(String[]::new)).hasSizeLessThan(60);
            assertThat(west.run(3, restore + " --topic lagging --yes"))
                    .contains("Incomplete: Group slow", "lagging-0 (offsets 2 to ");
            assertThat(west.run(0, restore + " --topic trimmed --yes")).contains("trimmed-0 is copied from the backup");
            assertThat(west.read("trimmed")).isEqualTo(trimmed);
            assertThat(west.run(0, restore + " --topic lowered")).contains("lowered-0 is copied from the backup");

            assertThat(west.run(0, "tier list")).containsPattern("Keep \\S+/: .*full, lagging");
            west.run(0, "topic trim full --all --yes");
            west.run(0, "topic trim lagging --all --yes");
            Site.eventually(() -> assertThat(west.run(0, "tier list")).contains("No topic of this cluster reads"));

            Site.eventually(() -> assertThat(confirmed).doesNotExist());
            Site.eventually(() -> assertThat(west.run("doctor lagging").out()).contains("--old-cluster-stopped"));
            assertThat(doubted).exists();
            Files.delete(copy.resolve(copy.relativize(doubted).getName(0)).resolve("heartbeat"));
            Site.eventually(() -> assertThat(doubted).doesNotExist());
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path target = to.resolve(from.relativize(file));
                Files.createDirectories(target.getParent());
                Files.copy(file, target, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }
}
