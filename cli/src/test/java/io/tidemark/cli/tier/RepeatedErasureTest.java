// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import static io.tidemark.cli.tier.ErasureSteps.YES;
import static io.tidemark.cli.tier.ErasureSteps.bytes;
import static io.tidemark.cli.tier.ErasureSteps.erase;
import static io.tidemark.cli.tier.ErasureSteps.mirror;
import static io.tidemark.cli.tier.ErasureSteps.standby;
import static io.tidemark.cli.tier.ErasureSteps.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.Header;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The advice of a pending erasure removes its records, and no others. */
@Tag("ci")
class RepeatedErasureTest {
    private static final MarkerSearch SECRET = new MarkerSearch("v-secret");

    @TempDir
    Path repository = Path.of("");

    private String repo() {
        return " --repo " + repository;
    }

    /** Only the repository keeps the secret. Returns the erasure's id. */
    private String eraseAfterATrim(Site site) {
        site.run(0, "topic create t --partitions 1");
        write(site, "t", "ann", "v-secret");
        write(site, "t", "bob", "v-kept");
        write(site, "t", "ann", "v-second");
        site.run(0, "backup run --topic t" + repo());
        site.run(0, "topic trim t --before 1 --yes");
        return erase(site, "--key ann");
    }

    @Test
    void aRepeatKeepsTheRecordsThatArrivedAfterTheErasure() {
        try (Site site = new Site(null)) {
            String id = eraseAfterATrim(site);
            write(site, "t", "ann", "v-returned");
            site.run(0, "backup run --topic t" + repo());

            String printed = site.run(0, "topic erase t --key ann --repeat " + id + repo() + YES);

            site.run(0, "topic erasures t --wait --timeout 40s");
            assertThat(SECRET.filesUnder(repository)).isEmpty();
            assertThat(site.run(0, "consume t")).contains("v-returned");
            assertThat(site.run(0, "consume t" + repo())).contains("v-returned");
            assertThat(printed).contains("with key ann from before the erasure of");
        }
    }

    @Test
    @Tag("full")
    void aStandbyKeepsTheLaterRecordsWhoseTimesItHasRaised() {
        try (Site site = new Site(null);
                Site standby = standby()) {
            site.run(0, "topic create t --partitions 1");
            write(site, "t", "ann", "v-secret");
            write(site, "t", "bob", "v-kept");
            mirror(site, standby);
            standby.run(0, "backup run --topic t" + repo());
            site.run(0, "topic trim t --before 1 --yes");
            String id = erase(site, "--key ann");
            Site.eventually(
                    () -> assertThat(standby.run("topic erasures t").out()).containsPattern("replicas +clean"));
            standby.run(0, "mirror pause dr");
            write(site, "t", "ann", "v-returned");
            // The backup makes the paused copy promise that it is complete until now.
            standby.run(0, "backup run --topic t" + repo());
            standby.run(0, "mirror resume dr");
            Site.eventually(() -> assertThat(standby.run("consume t").out()).contains("v-returned"));
            standby.run(0, "backup run --topic t" + repo());

            standby.run(0, "topic erase t --key ann --repeat " + id + repo() + YES);

            site.run(0, "topic erasures t --wait --timeout 40s");
            assertThat(SECRET.filesUnder(repository)).isEmpty();
            assertThat(standby.run(0, "consume t" + repo())).contains("v-returned");
        }
    }

    @Test
    @Tag("full")
    void aRestoredTopicKeepsTheLaterRecordsAndLettersAtOffsetsThatAnEmptyLogHadDeleted() {
        try (Site site = new Site(null)) {
            site.run(0, "topic create t --partitions 1");
            write(site, "t", "ann", "v-secret");
            long beforeMs = System.currentTimeMillis();
            site.run(0, "backup run --topic t" + repo());
            write(site, "t", "bob", "v-dropped");
            site.run(0, "backup run --topic t" + repo());
            site.run(0, "topic trim t --before 2 --yes");
            String id = erase(site, "--key ann");
            site.run(0, "backup run --topic t" + repo());
            site.run("backup restore --topic t --rename t=r --yes --to-time " + beforeMs + repo());
            site.run(0, "topic release r --yes");
            write(site, "r", "ann", "v-returned");
            site.run(0, "topic create r.share-dlq --partitions 1");
            write(
                    site,
                    "r.share-dlq",
                    "ann",
                    "v-returned",
                    origin("topic", "r"),
                    origin("partition", "0"),
                    origin("offset", "1"));

            site.run("topic erase t --key ann --repeat " + id + repo() + YES);

            assertThat(site.run(0, "consume r")).contains("v-returned").doesNotContain("v-secret");
            assertThat(site.run(0, "consume r.share-dlq")).contains("v-returned");
        }
    }

    private static Header origin(String name, String value) {
        return new Header("__dlq.errors." + name, bytes(value));
    }

    @Test
    @Tag("full")
    void aRepeatThatFindsNothingStillReplacesASearchThatSawLess() {
        try (Site site = new Site(null)) {
            site.run(0, "topic create t --partitions 1");
            write(site, "t", "bob", "v-kept");
            write(site, "t", "ann", "v-secret");
            site.run(0, "backup run --topic t" + repo());
            site.run(0, "topic trim t --before 1 --yes");
            String repeat = "topic erase t --key ann --repeat " + erase(site, "--key ann") + repo() + YES;
            site.run(0, "topic delete t --purge");
            site.run(0, "backup restore --topic t --yes" + repo());

            site.run(repeat);

            Site.eventually(() -> assertThat(site.run("topic erasures t").out())
                    .doesNotContainPattern("(replicas|broker-\\S+) +pending"));
            site.run(0, "backup run --topic t" + repo());
            site.run(0, repeat);
            assertThat(SECRET.filesUnder(repository)).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void theBackupOfADeletedTopicIsSearchedThroughItsRestore() {
        try (Site site = new Site(null)) {
            String id = eraseAfterATrim(site);
            long beforeMs = System.currentTimeMillis();
            site.run(0, "backup run --topic t" + repo());
            site.run(0, "topic delete t");
            assertThat(site.run(3, "topic erasures")).containsPattern("backup-\\S+ +pending.*undelete");
            site.run(0, "topic undelete t");
            site.run(0, "topic delete t --purge");
            site.run(0, "topic create other --partitions 1");
            site.run("backup run" + repo());
            assertThat(site.run(3, "topic erasures")).containsPattern("purged-topic +pending.*restore it");

            site.run(0, "backup restore --topic t --yes --to-time " + beforeMs + repo());
            site.run(0, "topic erase t --key ann --repeat " + id + repo() + YES);

            assertThat(SECRET.filesUnder(repository)).isEmpty();
            assertThat(site.run(0, "consume t")).contains("v-kept").doesNotContain("v-secret");
        }
    }
}
