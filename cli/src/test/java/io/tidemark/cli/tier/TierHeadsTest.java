// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierFormat;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Mounts of a topic whose head is not the one of its row. */
@Tag("full")
@Timeout(120)
class TierHeadsTest {
    private final Path store;
    private final Site east;
    private final Site west;

    TierHeadsTest(@TempDir Path store) {
        this.store = store;
        east = new Site(store);
        west = new Site(store);
    }

    @AfterEach
    void stop() {
        west.close();
        east.close();
    }

    @Test
    void aMountDoesNotFollowTheTrimOfACopyOfItsSource() throws IOException {
        Path head = upload(east, "orders").resolve("head");
        upload(west, "witness");
        west.run(0, "tier mount orders");
        west.run(0, "tier mount witness --as refreshed");
        List<String> written = east.read("orders");
        Path shared = store.resolve(store.relativize(head).getName(0)).resolve("shared");
        Files.writeString(shared, "a copy has run");
        Site.eventually(() -> assertThat(east.run("doctor orders").out()).contains("did not write"));

        write(head, Tiers.emptyAt(40));
        for (int count : List.of(41, 42)) {
            west.write("witness", "b", 1);
            Site.eventually(() -> assertThat(west.read("refreshed")).hasSize(count));
        }

        assertThat(west.read("orders")).isEqualTo(written);
        assertThat(west.run(1, "tier mount orders --as again")).contains(store.relativize(shared) + " ");

        Files.delete(shared);
        Site.eventually(
                () -> assertThat(read(head).getContent().getStartOffset()).isZero());
        east.write("orders", "b", 1);
        Site.eventually(() -> assertThat(west.read("orders")).hasSize(41).containsAll(written));
    }

    @Test
    void aMountOfALostClusterSaysThatItsHeadIsBehind() throws IOException, TierException {
        Path partition = upload(east, "orders");
        Path head = partition.resolve("head");
        TierContent committed = read(head).getContent();
        east.cluster.stop(1);
        try (Stream<Path> files = Files.list(partition)) {
            for (Path root :
                    files.filter(file -> file.toString().contains("/root-")).toList()) {
                Files.write(
                        root,
                        TierFormat.encode(read(root).toBuilder().setWrittenMs(1).build()));
            }
        }

        Files.delete(head);
        assertThat(west.run(1, "tier mount orders --as unpublished")).contains("partition 0", "offsets 0 to 39");

        write(
                head,
                committed.toBuilder()
                        .setRootKey(store.relativize(partition) + "/root-deleted")
                        .build());
        assertThat(west.run(0, "tier list")).contains("orders");
        assertThat(west.run(1, "tier mount orders --as late")).contains("root-deleted is missing");

        write(head, committed);
        west.run(0, "tier mount orders --as unpublished");
        assertThat(west.read("unpublished")).hasSize(40);
    }

    /** Returns the partition's directory once its head shows all 40 records. */
    private Path upload(Site site, String topic) throws IOException {
        site.run(0, "topic create " + topic + " --partitions 1" + Site.TIERED);
        site.write(topic, "a", 40);
        site.run(0, "topic alter " + topic + " --set segment.ms=100");
        site.awaitRemote(topic, 0, 20);
        Path partition =
                Objects.requireNonNull(site.objects(store, topic).get(0).getParent());
        Site.eventually(
                () -> assertThat(read(partition.resolve("head")).getContent().getEndOffset())
                        .isEqualTo(40));
        return partition;
    }

    private static TierRoot read(Path file) throws IOException, TierException {
        return TierFormat.root(file.toString(), Files.readAllBytes(file));
    }

    private static void write(Path head, TierContent content) throws IOException {
        Files.write(
                head,
                TierFormat.encode(TierRoot.newBuilder().setContent(content).build()));
    }
}
