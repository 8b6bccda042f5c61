// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import static io.tidemark.cli.tier.ErasureSteps.YES;
import static io.tidemark.cli.tier.ErasureSteps.erase;
import static io.tidemark.cli.tier.ErasureSteps.write;
import static org.assertj.core.api.Assertions.assertThat;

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
            assertThat(printed).contains("with key ann that arrived until");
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
