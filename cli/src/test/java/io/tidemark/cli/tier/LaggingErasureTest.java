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
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.testkit.EmbeddedCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An erasure stays pending while a copy that is behind still has the value. */
@Tag("ci")
class LaggingErasureTest {
    private static final String WAIT = "topic erasures t --wait --timeout 40s";
    private static final String BRIEFLY = "topic erasures t --wait --timeout 6s";
    private static final MarkerSearch SECRET = new MarkerSearch("v-secret");
    private static final Header LEAK = new Header("leak", bytes("4111"));

    /** More than a throttled link copies at once. */
    private static final int BACKLOG = 300;

    private static void createWithSecret(Site site) {
        site.run(0, "topic create t --partitions 1 --config cleanup.policy=compact");
        write(site, "t", "ann", "v-secret", LEAK);
    }

    /** The standby then has the offsets that the search saw, but not the only record that replaces its value. Returns the id. */
    private static String eraseAndCopySlowly(Site site, Site standby) {
        standby.run(0, "mirror pause dr");
        standby.whileStopped(() -> {
            write(site, "t", "ann", "v-second", LEAK);
            write(site, "t", "bob", "v-kept");
        });
        compactTo(site, 2);
        site.run(0, "topic alter t --set min.cleanable.dirty.ratio=1 --yes");
        site.run("topic retract t --header leak=4111 --lost-values delete" + YES);
        String id = erase(site, "--header leak=4111");
        site.write("t", "backlog", BACKLOG);
        write(site, "t", "ann", "v-latest");
        site.run(0, "topic alter t --set min.cleanable.dirty.ratio=0 --yes");
        Site.eventually(() -> assertThat(site.read("t")).hasSize(BACKLOG + 2));
        standby.run(0, "mirror alter dr --throttle 1000");
        standby.run(0, "mirror resume dr");
        awaitErasure(standby, id);
        return id;
    }

    private static void awaitErasure(Site standby, String id) {
        Site.eventually(() -> assertThat(standby.run("topic erasures t").out()).contains(listed(id)));
        Site.eventually(() -> assertThat(standby.read("t")).anyMatch(line -> line.contains("backlog0")));
    }

    private static void assertPendingWithSecret(Site asked, Site holder) {
        int exitCode = asked.run(BRIEFLY).exitCode();
        assertThat(SECRET.filesUnder(holder.cluster.dataDirectory(1))).isNotEmpty();
        assertThat(exitCode).isEqualTo(3);
    }

    @Test
    void standbysConfirmOnlyOnceTheyHaveTheRecordThatReplacesTheirOlderValue() {
        try (Site site = new Site(null);
                Site standby = standby();
                Site last = standby()) {
            createWithSecret(site);
            mirror(site, standby);
            mirror(standby, last);
            awaitErasure(last, eraseAndCopySlowly(site, standby));

            assertPendingWithSecret(standby, standby);
            assertPendingWithSecret(last, last);
            standby.run(0, "mirror alter dr --throttle 0");

            site.run(0, WAIT);
            assertThat(SECRET.filesUnder(standby.cluster.dataDirectory(1))).isEmpty();
            assertThat(SECRET.filesUnder(last.cluster.dataDirectory(1))).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void aStandbyThatFailsOverWithoutThatRecordNeedsItsOwnSearch() {
        try (Site site = new Site(null);
                Site standby = standby()) {
            createWithSecret(site);
            mirror(site, standby);
            String id = eraseAndCopySlowly(site, standby);
            standby.run("mirror failover dr --yes");
            write(standby, "t", "cyd", "v-kept");

            assertPendingWithSecret(site, standby);
            assertThat(standby.run(3, "topic erasures t")).contains("--repeat " + listed(id));
            standby.run(
                    0, "topic retract t --header leak=4111 --lost-values delete --allow-partial-transactions" + YES);
            erase(standby, "--header leak=4111 --repeat " + id);

            site.run(0, WAIT);
            assertThat(SECRET.filesUnder(standby.cluster.dataDirectory(1))).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void aReplicaThatHasPassedTheSearchConfirmsOnlyOnceItIsInSync() {
        try (Site site = new Site(null, EmbeddedCluster.builder().nodes(3))) {
            site.run(0, "topic create t --partitions 1 --replication-factor 1 --config cleanup.policy=compact");
            site.run(0, "partition reassign t 0 --replicas 1");
            Site.eventually(() -> site.run(0, "partition reassign --verify"));
            write(site, "t", "ann", "v-secret", LEAK);
            write(site, "t", "ann", "v-latest");
            write(site, "t", "bob", "v-second", LEAK);
            compactTo(site, 2);
            // A broker that is down keeps the erasure open until the new replica exists.
            site.cluster.stop(3);
            site.run("topic retract t --header leak=4111 --lost-values delete" + YES);
            erase(site, "--header leak=4111");
            site.write("t", "backlog", BACKLOG);
            site.run(0, "partition reassign t 0 --replicas 1,2 --throttle 1000");
            Site.eventually(() -> assertThat(new MarkerSearch("v-latest").filesUnder(site.cluster.dataDirectory(2)))
                    .isNotEmpty());
            site.cluster.start(3);

            assertThat(site.run(3, BRIEFLY)).contains("not in sync");
        }
    }

    @Test
    @Tag("full")
    void anUncleanElectionOfAReplicaWithAnOlderValueNeedsAnotherSearch() {
        try (Site site = new Site(null, EmbeddedCluster.builder().nodes(3));
                Admin admin = Admin.create(site.cluster.clientConfig())) {
            site.run(
                    0,
                    "topic create t --partitions 1 --replication-factor 2 --config cleanup.policy=compact"
                            + " --config min.insync.replicas=1 --config unclean.leader.election.enable=true");
            List<Integer> replicas =
                    admin.describeTopics(List.of("t")).get(0).getPartitions(0).getReplicasList();
            write(site, "t", "ann", "v-secret");
            site.cluster.stop(replicas.get(1));
            write(site, "t", "ann", "v-second");
            write(site, "t", "bob", "v-kept");
            compactTo(site, 2);
            String id = erase(site, "--key ann");
            site.cluster.kill(replicas.get(0));
            site.cluster.start(replicas.get(1));
            site.write("t", "later", 3);
            site.cluster.start(replicas.get(0));

            Site.eventually(() -> assertThat(site.run(3, BRIEFLY)).contains("may have older values"));
            erase(site, "--key ann --repeat " + id);

            site.run(0, WAIT);
            replicas.forEach(node -> assertThat(SECRET.filesUnder(site.cluster.dataDirectory(node)))
                    .isEmpty());
        }
    }

    @Test
    void aStandbyThatLacksOnlyAnAbortedRecordConfirms() {
        try (Site site = new Site(null);
                Site standby = standby()) {
            createWithSecret(site);
            mirror(site, standby);
            write(site, "t", "ann", "v-latest");
            Site.eventually(() -> assertThat(standby.run("consume t").out()).contains("v-latest"));
            compactTo(site, 1);
            site.run(0, "topic alter t --set min.cleanable.dirty.ratio=1 --set segment.ms=1h --yes");
            try (TransactionalProducer producer =
                    TransactionalProducer.create(site.cluster.clientConfig().with("transactional.id", "till"))) {
                producer.begin();
                producer.send(Site.record("t", 0, "ann")).join();
                producer.abort();
            }
            write(site, "t", "bob", "v-kept");
            Site.eventually(() -> assertThat(standby.run("consume t").out()).contains("v-kept"));

            erase(site, "--key ann");

            site.run(0, WAIT);
            assertThat(SECRET.filesUnder(standby.cluster.dataDirectory(1))).isEmpty();
        }
    }

    @Test
    void aStandbyThatPurgesItsCopyStillAnswersForTheBackupOfIt(@TempDir Path repository) {
        try (Site site = new Site(null);
                Site standby = standby()) {
            site.run(0, "topic create t --partitions 1");
            write(site, "t", "ann", "v-secret");
            mirror(site, standby);
            standby.run(0, "backup run --topic t --repo " + repository);
            String id = erase(site, "--key ann");
            Site.eventually(
                    () -> assertThat(standby.run("topic erasures t").out()).contains(listed(id)));

            standby.run(0, "mirror resync dr --topic t --yes");
            standby.run(0, "topic delete t.diverged.1 --purge");

            assertThat(site.run(3, BRIEFLY)).containsPattern("standby-\\S+ +pending");
            assertThat(standby.run(3, "topic erasures t")).containsPattern("purged-topic +pending");
            standby.run("topic erasures t --dismiss purged-topic --yes");
            site.run(0, WAIT);
        }
    }
}
