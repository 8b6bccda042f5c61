// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import static io.tidemark.cli.tier.ErasureSteps.YES;
import static io.tidemark.cli.tier.ErasureSteps.bytes;
import static io.tidemark.cli.tier.ErasureSteps.compactTo;
import static io.tidemark.cli.tier.ErasureSteps.erase;
import static io.tidemark.cli.tier.ErasureSteps.listed;
import static io.tidemark.cli.tier.ErasureSteps.mirror;
import static io.tidemark.cli.tier.ErasureSteps.standby;
import static io.tidemark.cli.tier.ErasureSteps.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.Header;
import io.tidemark.client.admin.Admin;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.PartitionRecord;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup can read what an erasure's search has not seen, from any log but the searched one. */
@Tag("ci")
class ExposedBackupTest {
    private static final String WAIT = "topic erasures t --wait --timeout 40s";
    private static final String BACKUP = "backup run --topic t";
    private static final String PRUNE = "backup prune --keep 30d --record --yes";
    private static final String NEEDS_SEARCH = "backup-\\S+ +pending.*--repeat";
    private static final MarkerSearch SECRET = new MarkerSearch("v-secret");
    private static final Header LEAK = new Header("leak", bytes("4111"));

    @TempDir
    Path repository = Path.of("");

    private String repo() {
        return " --repo " + repository;
    }

    private static PartitionRecord partition(Site site) {
        try (Admin admin = Admin.create(site.cluster.clientConfig())) {
            return admin.describeTopics(List.of("t")).get(0).getPartitions(0);
        }
    }

    /** The other replica leads afterwards. */
    private static void restart(Site site, int replica) {
        site.cluster.stop(replica);
        site.cluster.start(replica);
        Site.eventually(() -> assertThat(partition(site).getIsrCount()).isEqualTo(2));
    }

    private static void awaitCleanReplicas(Site site) {
        Site.eventually(() -> assertThat(site.run("topic erasures t").out()).containsPattern("replicas +clean"));
    }

    /** Only the follower keeps the secret, which the backup has not read. Returns the erasure's id. */
    private String eraseWhileAFollowerHasAnOlderValue(Site site) {
        site.run(
                0,
                "topic create t --partitions 1 --replication-factor 2 --config cleanup.policy=compact"
                        + " --config min.insync.replicas=1");
        int follower = partition(site).getReplicas(1);
        write(site, "t", "cyd", "v-kept");
        site.run(0, BACKUP + repo());
        write(site, "t", "ann", "v-secret", LEAK);
        site.cluster.stop(follower);
        write(site, "t", "ann", "v-latest");
        write(site, "t", "bob", "v-second", LEAK);
        compactTo(site, 3);
        site.run(0, "topic alter t --set min.compaction.lag.ms=3600000 --yes");
        site.cluster.start(follower);
        Site.eventually(() -> assertThat(partition(site).getIsrCount()).isEqualTo(2));
        site.run("topic retract t --header leak=4111 --lost-values delete" + YES);
        return erase(site, "--header leak=4111" + repo());
    }

    private void assertPendingAfterCompactionAndPrune(Site site) {
        site.run(0, "topic alter t --set min.compaction.lag.ms=0 --yes");
        awaitCleanReplicas(site);
        site.run(0, BACKUP + repo());
        site.run(PRUNE + repo());
        assertThat(SECRET.filesUnder(repository)).isNotEmpty();
        assertThat(site.run(3, "topic erasures t")).containsPattern(NEEDS_SEARCH);
    }

    @Test
    @Tag("full")
    void aRepositoryNeedsALaterSearchIfAnotherReplicaHasLed() {
        try (Site site = new Site(null, EmbeddedCluster.builder().nodes(3))) {
            String id = eraseWhileAFollowerHasAnOlderValue(site);
            String repeat = "topic erase t --header leak=4111 --repeat " + id + repo() + YES;
            int leader = partition(site).getReplicas(0);
            site.cluster.stop(leader);
            site.run(0, BACKUP + repo());
            site.cluster.start(leader);

            assertPendingAfterCompactionAndPrune(site);

            site.run(0, repeat);
            site.run(0, WAIT);
            assertThat(SECRET.filesUnder(repository)).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void aSearchWhileTheBackupLeavesTheTopicOutDoesNotCount() {
        try (Site site = new Site(null, EmbeddedCluster.builder().nodes(3))) {
            String id = eraseWhileAFollowerHasAnOlderValue(site);
            int leader = partition(site).getReplicas(0);
            int follower = partition(site).getReplicas(1);
            restart(site, leader);
            restart(site, follower);
            site.run(0, "topic create other --partitions 1");
            site.run(0, "backup run --topic other" + repo());
            site.run("topic erase t --header leak=4111 --repeat " + id + repo() + YES);
            restart(site, leader);
            site.run(0, BACKUP + repo());

            assertPendingAfterCompactionAndPrune(site);
        }
    }

    @Test
    @Tag("full")
    void aTopicThatIsRestoredAfterThatElectionNeedsItsOwnSearch() {
        try (Site site = new Site(null, EmbeddedCluster.builder().nodes(3));
                Site other = standby()) {
            eraseWhileAFollowerHasAnOlderValue(site);
            site.cluster.stop(partition(site).getReplicas(0));
            site.run(0, BACKUP + repo());

            other.run(0, "backup restore --topic t --replication-factor 1 --yes" + repo());

            assertThat(SECRET.filesUnder(other.cluster.dataDirectory(1))).isNotEmpty();
            other.run(3, "topic erasures t --wait --timeout 6s");
        }
    }

    @Test
    @Tag("full")
    void withoutAnElectionOneSearchSuffices() {
        try (Site site = new Site(null, EmbeddedCluster.builder().nodes(3))) {
            eraseWhileAFollowerHasAnOlderValue(site);
            site.run(0, BACKUP + repo());
            site.run(0, PRUNE + repo());
            site.run(0, "topic alter t --set min.compaction.lag.ms=0 --yes");

            site.run(0, WAIT);
            assertThat(SECRET.filesUnder(repository)).isEmpty();
        }
    }

    @Test
    void theSearchOfAStandbysRepositoryCountsOnlyAfterABackupOfCleanReplicas() {
        try (Site site = new Site(null);
                Site standby = standby()) {
            site.run(0, "topic create t --partitions 1 --config cleanup.policy=compact");
            write(site, "t", "ann", "v-secret");
            mirror(site, standby);
            standby.run(0, BACKUP + repo());
            write(site, "t", "ann", "v-latest");
            write(site, "t", "bob", "v-kept");
            Site.eventually(() -> assertThat(standby.run("consume t").out()).contains("v-kept"));
            compactTo(site, 2);
            String id = erase(site, "--key ann");
            Site.eventually(
                    () -> assertThat(standby.run("topic erasures t").out()).contains(listed(id)));
            String repeat = "topic erase t --key ann --repeat " + id + repo() + YES;

            awaitCleanReplicas(standby);
            assertThat(standby.run(3, repeat)).contains("once the replicas are clean, run the backup");
            standby.run(0, BACKUP + repo());
            standby.run(PRUNE + repo());
            assertThat(standby.run(3, "topic erasures t")).containsPattern(NEEDS_SEARCH);

            standby.run(0, repeat);
            site.run(0, WAIT);
            assertThat(SECRET.filesUnder(repository)).isEmpty();
        }
    }
}
