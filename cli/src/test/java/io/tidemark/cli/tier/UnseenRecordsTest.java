// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import static io.tidemark.cli.tier.ErasureSteps.YES;
import static io.tidemark.cli.tier.ErasureSteps.bytes;
import static io.tidemark.cli.tier.ErasureSteps.compactTo;
import static io.tidemark.cli.tier.ErasureSteps.erase;
import static io.tidemark.cli.tier.ErasureSteps.listed;
import static io.tidemark.cli.tier.ErasureSteps.mirror;
import static io.tidemark.cli.tier.ErasureSteps.standby;
import static io.tidemark.cli.tier.ErasureSteps.statuses;
import static io.tidemark.cli.tier.ErasureSteps.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandRun;
import io.tidemark.client.Header;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.wire.ErasedCopies;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies that have matching records which the search of an erasure has not seen, and standbys that take over. */
@Tag("ci")
class UnseenRecordsTest {
    private static final String WAIT = "topic erasures t --wait --timeout 40s";
    private static final String COMPACTED = "topic create t --partitions 1 --config cleanup.policy=compact";
    private static final MarkerSearch SECRET = new MarkerSearch("v-secret");

    @TempDir
    Path directory = Path.of("");

    private static void assertGone(Site site) {
        site.cluster.nodeIds().forEach(node -> assertThat(SECRET.filesUnder(site.cluster.dataDirectory(node)))
                .isEmpty());
    }

    @Test
    void aStandbyLosesTheValuesAndTombstonesThatItsSourceHadCompacted() {
        try (Site site = new Site(null);
                Site standby = standby()) {
            Header leak = new Header("leak", bytes("4111"));
            site.run(0, COMPACTED + " --config delete.retention.ms=2000");
            write(site, "t", "ann", "v-secret", leak);
            write(site, "t", "v-secret", null, leak);
            write(site, "t", "ann", "v-kept");
            write(site, "t", "bob", "v-secret", leak);
            mirror(site, standby);
            compactTo(site, 2);
            site.run(0, "topic alter t --set min.cleanable.dirty.ratio=1 --yes");
            site.run(3, "topic retract t --header leak=4111 --lost-values delete" + YES);

            erase(site, "--header leak=4111");

            site.run(0, WAIT);
            assertGone(standby);
            assertThat(standby.run(0, "consume t")).contains("v-kept");
        }
    }

    @Test
    @Tag("full")
    void aReplicaThatWasDownLosesTheOlderValueOfAnErasedKey() {
        try (Site site = new Site(null, EmbeddedCluster.builder().nodes(3))) {
            site.run(0, COMPACTED + " --replication-factor 3");
            write(site, "t", "ann", "v-secret");
            Site.eventually(() ->
                    assertThat(SECRET.filesUnder(site.cluster.dataDirectory(3))).isNotEmpty());
            site.cluster.stop(3);
            write(site, "t", "ann", "v-latest");
            write(site, "t", "bob", "v-kept");
            compactTo(site, 2);

            erase(site, "--key ann");
            site.run(3, "topic erasures t --wait --timeout 4s");
            site.cluster.start(3);

            site.run(0, WAIT);
            assertGone(site);
            assertThat(site.read("t")).hasSize(1);
        }
    }

    @Test
    @Tag("full")
    void aRepeatedSearchKeepsTheKeysForAReplicaThatIsDown() {
        try (Site site = new Site(null, EmbeddedCluster.builder().nodes(3))) {
            site.run(0, COMPACTED + " --replication-factor 3");
            write(site, "t", "ann", "v-secret");
            Site.eventually(() ->
                    assertThat(SECRET.filesUnder(site.cluster.dataDirectory(3))).isNotEmpty());
            site.cluster.stop(3);
            write(site, "t", "ann", "v-latest");
            write(site, "t", "bob", "v-kept");
            compactTo(site, 2);

            erase(site, "--key ann --repeat " + erase(site, "--key ann"));
            site.run(3, "topic erasures t --wait --timeout 4s");
            site.cluster.start(3);

            site.run(0, WAIT);
            assertGone(site);
        }
    }

    @Test
    @Tag("full")
    void aRepeatedSearchOfTheSourceDoesNotClearAStandby() {
        try (Site site = new Site(null);
                Site standby = standby()) {
            String id = eraseBehind(site, standby);
            erase(site, "--key ann --repeat " + id);
            standby.run(0, "mirror resume dr");
            Site.eventually(() -> assertThat(standby.run(0, "consume t")).contains("v-kept"));
            site.run(3, "topic erasures t --wait --timeout 5s");

            erase(site, "--key ann --repeat " + id);

            site.run(3, "topic erasures t --wait --timeout 5s");
            assertThat(standby.run(3, "topic erasures t")).contains("mirror resync");
        }
    }

    @Test
    @Tag("full")
    void aTopicRestoredWithAnOlderValueStaysReadableAndPendingUntilItIsSearched() {
        String repo = " --repo " + directory;
        try (Site site = new Site(null);
                Site other = new Site(null)) {
            site.run(0, COMPACTED);
            write(site, "t", "ann", "v-secret");
            site.run(0, "backup run --topic t" + repo);
            write(site, "t", "ann", "v-latest");
            write(site, "t", "bob", "v-kept");
            compactTo(site, 2);
            String first = erase(site, "--key ann");
            site.run(0, "backup run --topic t" + repo);
            long betweenMs = statuses(site).get(0).getRestorableUntilMs();
            write(site, "t", "cyd", "v-latest");
            String second = erase(site, "--key cyd");
            site.run(0, "backup run --topic t" + repo);

            other.run(0, "backup restore --release-hold --yes --to-time " + betweenMs + repo);
            other.whileStopped(() -> {});

            assertThat(other.run(0, "consume t")).contains("v-kept");
            write(other, "t", "dan", "v-kept");
            assertThat(other.run(3, "topic erasures t --wait --timeout 4s")).contains("--repeat");
            erase(other, "--key ann --repeat " + first);
            erase(other, "--key cyd --repeat " + second);
            other.run(0, WAIT);
            assertGone(other);
        }
    }

    /** Node 3 has not compacted the older value, which the others have. Returns an in-sync follower that has. */
    private static int compactWithoutNodeThree(Site site) {
        site.run(0, COMPACTED + " --replication-factor 3");
        write(site, "t", "ann", "v-secret");
        Site.eventually(() ->
                assertThat(SECRET.filesUnder(site.cluster.dataDirectory(3))).isNotEmpty());
        site.cluster.stop(3);
        write(site, "t", "ann", "v-latest");
        write(site, "t", "bob", "v-kept");
        compactTo(site, 2);
        site.run(0, "topic hold t");
        site.cluster.start(3);
        try (Admin admin = Admin.create(site.cluster.clientConfig())) {
            Supplier<PartitionRecord> partition =
                    () -> admin.describeTopics(List.of("t")).get(0).getPartitions(0);
            Site.eventually(() -> assertThat(partition.get().getIsrList()).hasSize(3));
            assertThat(partition.get().getLeader()).isNotEqualTo(3);
            return 3 - partition.get().getLeader();
        }
    }

    @Test
    @Tag("full")
    void anOlderValueGoesWhileAnotherReplicaIsDown() {
        try (Site site = new Site(null, EmbeddedCluster.builder().nodes(3))) {
            site.cluster.stop(compactWithoutNodeThree(site));

            erase(site, "--key ann");

            Site.eventually(() -> assertThat(
                            SECRET.filesUnder(site.cluster.dataDirectory(3).resolve("topics")))
                    .allMatch(file -> file.toString().endsWith("journal")));
            assertThat(site.run(3, "topic erasures t")).contains("pending");
        }
    }

    @Test
    @Tag("full")
    void copiesOfATopicThatIsNoLongerCompactedArePendingUntilItIsAgain() {
        try (Site site = new Site(null, EmbeddedCluster.builder().nodes(3))) {
            compactWithoutNodeThree(site);
            site.run(0, "topic alter t --set cleanup.policy=delete --yes");
            site.run(0, "topic release t --yes");

            erase(site, "--key bob");

            Site.eventually(() -> assertThat(site.run(3, "topic erasures t")).contains("no longer compacted"));
            site.run(0, "topic alter t --set cleanup.policy=compact --yes");
            site.run(0, WAIT);
            assertGone(site);
        }
    }

    @Test
    void aPartOfAKeyIsRefusedWhereNothingWouldReplaceItsOlderValue() {
        try (Site site = new Site(null)) {
            Header leak = new Header("leak", bytes("4111"));
            site.run(0, COMPACTED);
            write(site, "t", "ann", "v-secret", leak);
            write(site, "t", "ann", "v-latest", leak);
            write(site, "t", "bob", "v-kept");
            compactTo(site, 2);
            String erase = "topic erase t --header leak=4111" + YES;

            site.run(0, "topic set-state t read-only");
            assertThat(site.run(1, erase)).contains("--key alone", "make it writable");
            site.run(0, "topic set-state t writable");
            site.run(0, "topic alter t --set cleanup.policy=delete --yes");
            assertThat(site.run(1, erase)).contains("--key alone", "cleanup.policy=compact");

            assertThat(site.read("t")).hasSize(2);
        }
    }

    @Test
    @Tag("full")
    void anErasedKeyLosesItsOlderValueInATopicThatWasNotCompactedAtTheTime() {
        try (Site site = new Site(null, EmbeddedCluster.builder().nodes(3))) {
            compactWithoutNodeThree(site);
            site.run(0, "topic alter t --set cleanup.policy=delete --yes");
            site.run(0, "topic release t --yes");

            erase(site, "--key ann");
            Site.eventually(() -> assertThat(new MarkerSearch("v-latest")
                            .filesUnder(site.cluster.dataDirectory(3).resolve("topics")))
                    .allMatch(file -> file.toString().endsWith("journal")));
            site.run(0, "topic alter t --set cleanup.policy=compact --yes");

            site.run(0, WAIT);
            assertGone(site);
        }
    }

    @Test
    void aRepetitionWithAnotherSelectionIsRefused() {
        String repo = " --repo " + directory;
        try (Site site = new Site(null)) {
            site.run(0, "topic create t --partitions 1");
            write(site, "t", "ann", "v-secret");
            write(site, "t", "ann", "v-latest");
            site.run(0, "backup run --topic t" + repo);
            site.run(0, "topic trim t --partition 0 --before 1 --yes");
            String id = erase(site, "--key ann --key cyd");
            String repeat = YES + repo + " --repeat ";

            assertThat(site.run(1, "topic erase t --key anne --key cyd" + repeat + id))
                    .contains("another selection");
            assertThat(site.run(1, "topic erase t --key ann --key cyd" + repeat + listed(id)))
                    .contains("check value");
            assertThat(site.run(3, "topic erasures t")).doesNotContain(id.substring(id.indexOf('.')));
            site.run(0, "topic erase t --key cyd --key ann" + repeat + id);

            assertThat(SECRET.filesUnder(directory)).isEmpty();
            site.run(0, "topic erase t --key ann" + repeat + listed(id) + ".unchecked");
            assertThat(site.run("topic erasures t").out()).contains("unchecked selection");
        }
    }

    /** The standby has only a value that the source has compacted. Returns the erasure's id and check value. */
    private static String eraseBehind(Site site, Site standby) {
        site.run(0, COMPACTED);
        write(site, "t", "ann", "v-secret");
        mirror(site, standby);
        standby.run(0, "mirror pause dr");
        Site.eventually(
                () -> assertThat(standby.run("mirror describe dr").out()).containsIgnoringCase("paused"));
        standby.whileStopped(() -> {
            write(site, "t", "ann", "v-latest");
            write(site, "t", "bob", "v-kept");
        });
        compactTo(site, 2);
        return erase(site, "--key ann");
    }

    @Test
    @Tag("full")
    void aStandbyThatNeverHadTheErasedRecordIsPendingUntilItCopiesAgain() {
        try (Site site = new Site(null);
                Site standby = standby()) {
            eraseBehind(site, standby);
            standby.run(0, "mirror resume dr");
            Site.eventually(() -> assertThat(standby.run(0, "consume t")).contains("v-kept"));

            assertThat(site.run(3, "topic erasures t --wait --timeout 6s")).containsPattern("standby-\\S+ +pending");
            assertThat(standby.run(3, "topic erasures t")).contains("mirror resync");
            Site.eventually(() -> assertThat(statuses(standby))
                    .anyMatch(status ->
                            ErasedCopies.named(status, ErasedCopies.REPLICAS).getHurried()));
            standby.run(0, "mirror resync dr --topic t --yes");
            standby.run(0, "topic delete t.diverged.1 --purge");

            site.run(0, WAIT);
            assertThat(standby.run(0, "consume t")).contains("v-kept").doesNotContain("v-secret");
        }
    }

    @Test
    void aStandbyThatLagsBehindTheErasedRecordIsPendingAfterItHasCaughtUp() {
        try (Site site = new Site(null);
                Site standby = standby()) {
            site.run(0, COMPACTED);
            write(site, "t", "ann", "v-secret");
            mirror(site, standby);
            standby.run(0, "mirror pause dr");
            standby.whileStopped(() -> {
                site.write("t", "backlog", 300);
                write(site, "t", "ann", "v-latest");
                write(site, "t", "bob", "v-kept");
            });
            compactTo(site, 302);
            String id = erase(site, "--key ann");
            standby.run(0, "mirror alter dr --throttle 1000");
            standby.run(0, "mirror resume dr");
            Site.eventually(
                    () -> assertThat(standby.run("topic erasures t").out()).contains(listed(id)));

            standby.run(0, "mirror alter dr --throttle 0");
            Site.eventually(() -> assertThat(standby.run("consume t").out()).contains("v-kept"));

            CommandRun proof = site.run("topic erasures t --wait --timeout 6s");
            assertThat(SECRET.filesUnder(standby.cluster.dataDirectory(1))).isNotEmpty();
            assertThat(proof.out()).containsPattern("standby-\\S+ +pending");
            assertThat(standby.run(3, "topic erasures t")).contains("mirror resync");
        }
    }

    @Test
    @Tag("full")
    void aStandbyThatFailsOverBehindTheSearchNeedsItsOwnAndThenConfirmsToTheOldSource() {
        try (Site site = new Site(null);
                Site standby = standby()) {
            String id = eraseBehind(site, standby);
            standby.run("mirror failover dr --yes");
            Site.eventually(
                    () -> assertThat(standby.run("topic erasures t").out()).contains(listed(id)));

            assertThat(standby.run(3, "topic erasures t --wait --timeout 4s")).contains("--repeat " + listed(id));
            standby.run(0, "topic erase t --key ann --repeat " + id + YES);

            site.run(0, WAIT);
            assertGone(standby);
        }
    }

    @Test
    @Tag("full")
    void aStandbyConfirmsAfterASwitchover() {
        String repo = " --repo " + directory;
        try (Site site = new Site(null);
                Site standby = standby()) {
            site.run(0, "topic create t --partitions 1");
            write(site, "t", "ann", "v-secret");
            mirror(site, standby);
            standby.run(0, "backup run --topic t" + repo);
            erase(site, "--key ann");
            standby.run(0, "mirror switchover dr --yes");
            assertThat(site.run(3, "topic erasures t")).containsPattern("standby-\\S+ +pending");

            standby.run(0, "backup run --topic t" + repo);
            standby.run(0, "backup prune --keep 30d --record --yes" + repo);

            site.run(0, "topic erasures t --wait --timeout 20s");
            assertGone(standby);
        }
    }

    @Test
    @Tag("full")
    void aRepositoryWithDeletedRecordsIsPendingUntilItIsSearched() {
        try (Site site = new Site(null)) {
            String full = " --repo " + directory.resolve("full");
            String late = " --repo " + directory.resolve("late");
            site.run(0, "topic create t --partitions 1");
            write(site, "t", "ann", "v-secret");
            write(site, "t", "ann", "v-latest");
            write(site, "t", "bob", "v-kept");
            site.run(0, "backup run --topic t" + full);
            long untrimmedMs = statuses(site).get(0).getRestorableUntilMs();
            site.run(0, "topic trim t --partition 0 --before 1 --yes");
            site.run(0, "backup run --topic t" + late);
            String id = erase(site, "--key ann");
            for (String repo : List.of(full, late)) {
                site.run(0, "backup run --topic t" + repo);
                site.run(0, "backup prune --keep 30d --record --yes" + repo);
            }

            assertThat(site.run(3, WAIT))
                    .containsPattern("backup-\\w+ +clean")
                    .containsPattern("backup-\\w+ +pending .*--repeat " + listed(id));
            site.run(0, "backup restore --rename t=early --yes --to-time " + untrimmedMs + full);
            assertThat(site.run(3, "topic erasures early --wait --timeout 3s")).contains("--repeat " + listed(id));
            site.run(3, "topic erase t --key bob" + YES + full);
            site.run(1, "topic erase t --key ann --repeat 0123" + YES + full);
            site.run("topic erase t --key ann --repeat " + id + YES + full);
            site.run(0, "backup run --topic t" + late);
            site.run(0, "backup prune --keep 30d --record --yes" + late);

            site.run(0, "topic erasures --wait --timeout 40s");
            assertThat(SECRET.filesUnder(directory)).isEmpty();
            assertGone(site);
        }
    }

    @Test
    @Tag("full")
    void aBatchThatLostItsTrimmedRecordsDoesNotCountAsCompacted() {
        try (Site site = new Site(null);
                Site standby = standby()) {
            site.run(0, "topic create t --partitions 1");
            try (Producer producer = Producer.create(site.cluster.clientConfig().with("linger.ms", "60000"))) {
                for (String key : List.of("trimmed", "kept")) {
                    var unused = producer.send(new ProducerRecord(
                            "t", OptionalInt.of(0), OptionalLong.empty(), bytes(key), bytes(key), List.of()));
                }
                producer.flush();
            }
            write(site, "t", "ann", "v-secret");
            write(site, "t", "bob", "v-secret");
            mirror(site, standby);
            site.run(0, "topic trim t --partition 0 --before 1 --yes");

            for (String key : List.of("ann", "bob")) {
                erase(site, "--key " + key);
                site.run(0, "topic erasures t --wait --timeout 20s");
            }

            assertGone(standby);
        }
    }

    @Test
    @Tag("full")
    void trimmedRecordsAndLettersLeaveTheDiskAndTheTier() {
        try (Site site = new Site(directory)) {
            site.run(0, "topic create t --partitions 1" + Site.TIERED);
            site.run(0, "topic create t.share-dlq --partitions 1");
            for (String topic : List.of("t", "t.share-dlq")) {
                write(site, topic, "ann", "v-secret");
                site.write(topic, "kept", 8);
            }
            Site.eventually(() -> assertThat(SECRET.filesUnder(directory)).isNotEmpty());
            site.run(0, "topic trim t --partition 0 --before 1 --yes");
            site.run(0, "topic trim t.share-dlq --partition 0 --before 1 --yes");

            assertThat(site.run(0, "topic erase t --key ann" + YES)).contains("found no records");

            site.run(0, WAIT);
            assertThat(SECRET.filesUnder(directory)).isEmpty();
            assertGone(site);
            assertThat(site.read("t")).hasSize(8);
        }
    }
}
