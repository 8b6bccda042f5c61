// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.Header;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.diagnostics.Diagnostics;
import io.tidemark.diagnostics.Finding;
import io.tidemark.diagnostics.FindingCode;
import io.tidemark.diagnostics.Resource;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.DescribeBackupsResponse;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Records that a rename or a restore has left under another name. */
@Tag("ci")
class ErasedNamesTest {
    private static final String YES = " --reason ticket --yes";
    private static final String WAIT = "topic erasures --wait --timeout 40s";
    private static final MarkerSearch SECRET = new MarkerSearch("v-secret");

    @TempDir
    Path directory = Path.of("");

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static void write(Site site, String topic, String key, String value, Header... headers) {
        try (Producer producer = Producer.create(site.cluster.clientConfig())) {
            producer.send(new ProducerRecord(
                            topic, OptionalInt.of(0), OptionalLong.empty(), bytes(key), bytes(value), List.of(headers)))
                    .join();
        }
    }

    private static void create(Site site, String... topics) {
        List.of(topics).forEach(topic -> site.run(0, "topic create " + topic + " --partitions 1"));
    }

    /** Writes a record, and its dead letter. */
    private static void reject(Site site, String topic, int offset, String key, String value) {
        write(site, topic, key, value);
        write(
                site,
                topic + ".share-dlq",
                key,
                value,
                new Header("__dlq.errors.topic", bytes(topic)),
                new Header("__dlq.errors.partition", bytes("0")),
                new Header("__dlq.errors.offset", bytes(String.valueOf(offset))));
    }

    @Test
    void lettersWithTheOldNameGoButNotThoseOfTheTopicThatHasItNow() {
        String repo = " --repo " + directory;
        try (Site site = new Site(null)) {
            create(site, "jobs", "jobs.share-dlq");
            reject(site, "jobs", 0, "ann", "v-secret");
            reject(site, "jobs", 1, "bob", "v-secret");
            site.run(0, "topic rename jobs tasks");
            create(site, "jobs");
            reject(site, "jobs", 0, "ann", "v-other-ann");
            reject(site, "jobs", 1, "bob", "v-other-bob");
            site.run(0, "backup run" + repo);

            assertThat(site.run(0, "topic erase tasks --key ann" + YES + repo)).contains("1 dead letter");
            assertThat(site.run(0, "topic erase tasks --partition 0 --offsets 1" + YES + repo))
                    .contains("1 dead letter");

            site.run(0, WAIT);
            assertThat(SECRET.filesUnder(site.cluster.dataDirectory(1))).isEmpty();
            assertThat(SECRET.filesUnder(directory)).isEmpty();
            assertThat(site.run(0, "consume jobs.share-dlq")).contains("v-other-ann", "v-other-bob");
        }
    }

    @Test
    void lettersWithANameThatNoTopicIsKnownToHaveHadNeedADecision() {
        try (Site site = new Site(null)) {
            create(site, "a", "b.share-dlq", "x", "y.share-dlq");
            site.run(0, "topic rename a b");
            site.run(0, "topic rename x y");
            reject(site, "b", 0, "ann", "v-secret");
            reject(site, "y", 0, "ann", "v-other");
            site.run(0, "topic rename b c");
            site.run(0, "topic rename y z");

            assertThat(site.run(1, "topic erase c --key ann" + YES)).contains("b, y", "--former-name");
            assertThat(site.read("c")).hasSize(1);
            site.run(0, "topic erase c --key ann --former-name b --foreign-name y" + YES);

            assertThat(site.read("b.share-dlq")).isEmpty();
            assertThat(site.read("y.share-dlq")).hasSize(1);
        }
    }

    @Test
    void aRepetitionInARepositoryNeedsEveryTopicOfTheErasure() {
        String repo = " --repo " + directory;
        try (Site site = new Site(null)) {
            create(site, "a", "b");
            write(site, "a", "ann", "v-secret");
            site.run(0, "backup run" + repo);
            String repeat = Site.repeat(site.run(3, "topic erase a b --key ann" + YES));

            assertThat(site.run(1, "topic erase a --key ann" + repeat + YES + repo))
                    .contains("also has topic b");
            site.run(0, "topic erase a b --key ann" + repeat + YES + repo);
        }
    }

    @Test
    void aDeletedDeadLetterTopicMustBePurgedOrUndeletedFirst() {
        try (Site site = new Site(null)) {
            create(site, "jobs", "jobs.share-dlq", "other", "other.share-dlq");
            reject(site, "jobs", 0, "ann", "v-secret");
            site.run(0, "topic delete jobs.share-dlq");
            site.run(0, "topic delete other.share-dlq");

            assertThat(site.run(1, "topic erase jobs --key ann" + YES)).contains("jobs.share-dlq", "undelete");
            site.run(0, "topic undelete jobs.share-dlq");
            assertThat(site.run(0, "topic erase jobs --key ann" + YES)).contains("1 dead letter");
        }
    }

    /** Gives the site the topic t, and its restored copy. */
    private void restore(Site site) {
        create(site, "t");
        write(site, "t", "ann", "v-secret");
        write(site, "t", "bob", "v-kept");
        site.run(0, "backup run --topic t --repo " + directory);
        site.run(0, "backup restore --rename t=copy --release-hold --yes --repo " + directory);
    }

    @Test
    void aCopyThatTheCommandOnlyNamesIsPendingUntilItIsRepeatedThere() {
        String offset = " --partition 0 --offsets 0";
        try (Site site = new Site(null)) {
            restore(site);
            String repeat = Site.repeat(site.run(3, "topic erase t" + offset + YES + " --repo " + directory));

            assertThat(site.run(3, WAIT)).containsPattern("topic-copy +pending");
            assertThat(overdue(site, Duration.ofDays(1))).isEmpty();
            assertThat(overdue(site, Duration.ofDays(3))).containsExactly(Resource.topic("t"));
            site.run(0, "topic delete t --purge");
            assertThat(site.run(3, WAIT)).containsPattern("topic-copy +pending");
            assertThat(overdue(site, Duration.ofDays(3))).containsExactly(Resource.topic("t"));
            site.run(0, "topic erase copy" + offset + repeat + YES);

            site.run(0, WAIT);
            assertThat(SECRET.filesUnder(site.cluster.dataDirectory(1))).isEmpty();
            assertThat(overdue(site, Duration.ofDays(3))).isEmpty();
        }
    }

    /** The topics of whose erasures the doctor would warn after a time. */
    private static List<Resource> overdue(Site site, Duration later) {
        try (Admin admin = Admin.create(site.cluster.clientConfig())) {
            DescribeBackupsResponse then = admin.describeBackups().toBuilder()
                    .setWallTimeMs(System.currentTimeMillis() + later.toMillis())
                    .build();
            Admin ahead = (Admin) Proxy.newProxyInstance(
                    Admin.class.getClassLoader(),
                    new Class<?>[] {Admin.class},
                    (proxy, method, arguments) ->
                            method.getName().equals("describeBackups") ? then : method.invoke(admin, arguments));
            return new Diagnostics(ahead)
                    .doctor(List.of(), Diagnostics.BACKUP_MAX_AGE).stream()
                            .filter(finding -> finding.code() == FindingCode.TOPIC_ERASURE_PENDING)
                            .map(Finding::resource)
                            .toList();
        }
    }

    @Test
    void theOldSourceOfAFailoverOutlastsItsLinkAndTheTopic() {
        try (Site site = new Site(null);
                Site standby = new Site(null)) {
            for (String topic : List.of("t", "purged")) {
                create(site, topic);
                write(site, topic, "ann", "v-secret");
            }
            standby.run(0, "mirror create dr --source " + site.cluster.bootstrapServers());
            Site.eventually(() -> assertThat(List.of("t", "purged"))
                    .allMatch(topic -> standby.read(topic).size() == 1));
            standby.run("mirror failover dr --no-fence --yes");
            standby.run(0, "topic erase t purged --key ann" + YES);
            standby.run(3, WAIT);

            standby.run(0, "topic delete purged");
            standby.run(3, WAIT + " purged");
            standby.run(0, "topic delete purged --purge");
            standby.run(3, WAIT + " purged");
            standby.run(0, "mirror delete dr --yes");
            String source = standby.run(3, WAIT + " t").replaceFirst("(?s).*(source-\\S+).*", "$1");

            assertThat(overdue(standby, Duration.ofDays(3))).contains(Resource.topic("t"));
            assertThat(standby.run(0, WAIT + " t --yes --dismiss " + source)).contains("dismissed");
        }
    }

    @Test
    @Tag("full")
    void aReplicaThatWasRemovedWhileItsBrokerWasDownIsGoneBeforeTheConfirmation() {
        try (Site site = new Site(null, EmbeddedCluster.builder().nodes(3))) {
            create(site, "t");
            write(site, "t", "ann", "v-secret");
            Site.eventually(() ->
                    assertThat(SECRET.filesUnder(site.cluster.dataDirectory(3))).isNotEmpty());
            site.cluster.stop(3);
            site.run(0, "partition reassign t 0 --replicas 1,2");
            site.run("topic erase t --key ann" + YES);
            site.cluster.start(3);

            site.run(0, "topic erasures --wait --timeout 3m");
            assertThat(SECRET.filesUnder(site.cluster.dataDirectory(3))).isEmpty();
        }
    }

    @Test
    void aDismissalOfACopyHoldsForOneErasure() {
        String erase = "topic erase t --partition 0 --repo " + directory + YES + " --offsets ";
        try (Site site = new Site(null)) {
            restore(site);
            site.run(3, erase + 0);

            assertThat(site.run(0, WAIT + " --dismiss topic-copy --yes")).containsPattern("topic-copy +dismissed");
            site.run(3, erase + 1);
            assertThat(site.run(3, WAIT)).containsPattern("topic-copy +pending");
        }
    }

    @Test
    void aDeletedCopyWithAnotherNameIsPendingUntilItsPurge() {
        try (Site site = new Site(null)) {
            restore(site);
            site.run(0, "topic delete copy");

            assertThat(site.run(3, "topic erase t --key ann" + YES + " --repo " + directory))
                    .contains("deleted topic copy");
            assertThat(site.run(3, WAIT)).containsPattern("deleted-copy +pending");
            site.run(0, "topic delete copy --purge");
            site.run(0, WAIT);
        }
    }

    @Test
    void theListingOfATopicHasTheSameErasureInItsCopies() {
        try (Site site = new Site(null)) {
            restore(site);
            site.run(0, "backup run --topic copy --repo " + directory.resolve("other"));
            site.run(0, "topic erase t --key ann" + YES + " --repo " + directory);

            assertThat(site.run(3, WAIT + " t")).containsPattern("copy +backup-\\w+ +pending");
        }
    }

    @Test
    @Tag("full")
    void aStandbyIsPendingWhileItKeepsACopyThatTheSourceHasPurged() {
        try (Site site = new Site(null);
                Site standby = new Site(null)) {
            restore(site);
            standby.run(0, "mirror create dr --topic t --topic copy --source " + site.cluster.bootstrapServers());
            Site.eventually(() -> assertThat(standby.read("t")).hasSize(2).isEqualTo(standby.read("copy")));
            site.run(0, "topic delete copy --purge");
            site.run(0, "topic erase t --key ann" + YES + " --repo " + directory);

            Site.eventually(() -> assertThat(site.run(3, "topic erasures")).contains("its topic copy"));
            standby.run(0, "topic delete copy --purge");
            site.run(0, WAIT);
        }
    }

    @Test
    @Tag("full")
    void aStandbyThatHasTakenOverSearchesItsMirrorOfARestoredTopic() {
        try (Site site = new Site(null);
                Site standby = new Site(null)) {
            restore(site);
            standby.run(0, "mirror create dr --topic t --topic copy --source " + site.cluster.bootstrapServers());
            Site.eventually(() -> assertThat(standby.read("t")).hasSize(2).isEqualTo(standby.read("copy")));
            standby.run(0, "mirror switchover dr --yes");

            standby.run(0, "topic erase t --key ann" + YES);

            assertThat(standby.read("copy")).hasSize(1);
            Site.eventually(() -> assertThat(site.read("copy")).hasSize(1));
            Site.eventually(() -> site.run(0, "mirror switchover dr --yes"));
            site.run("topic erase t --key bob" + YES);
            assertThat(site.read("copy")).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void theOldSourceOfAFailoverIsPendingUntilItMirrorsThisCluster() {
        try (Site site = new Site(null);
                Site standby = new Site(null)) {
            create(site, "t");
            write(site, "t", "ann", "v-secret");
            standby.run(0, "mirror create dr --topic t --source " + site.cluster.bootstrapServers());
            Site.eventually(() -> assertThat(standby.read("t")).hasSize(1));
            standby.run("mirror failover dr --yes");
            standby.run(0, "topic erase t --key ann" + YES);

            assertThat(standby.run(3, WAIT)).containsPattern("source-\\S+ +pending");
            Site.eventually(() -> standby.run(0, "mirror failback dr --yes"));
            Site.eventually(() -> {
                site.run("topic delete t.diverged.1 --purge --if-exists");
                standby.run(0, "topic erasures");
            });
            Site.eventually(() ->
                    assertThat(SECRET.filesUnder(site.cluster.dataDirectory(1))).isEmpty());
        }
    }

    private void failBackWithDivergence(Site site, Site standby) {
        create(site, "t");
        write(site, "t", "ann", "v-secret");
        standby.run(0, "mirror create dr --topic t --source " + site.cluster.bootstrapServers());
        Site.eventually(() -> assertThat(standby.read("t")).hasSize(1));
        Site.eventually(() -> {
            try (Admin admin = Admin.create(site.cluster.clientConfig())) {
                assertThat(admin.describeBackups().getStatusesList()).anyMatch(BackupStatus::hasMirror);
            }
        });
        standby.run(0, "mirror pause dr");
        write(site, "t", "ann", "v-secret");
        standby.run("mirror failover dr --yes");
        Site.eventually(() -> standby.run(0, "mirror failback dr --yes"));
    }

    @Test
    @Tag("full")
    void afterASwitchBackTheStandbyAlsoConfirmsForTheTopicThatWasSetAside() {
        try (Site site = new Site(null);
                Site standby = new Site(null)) {
            failBackWithDivergence(site, standby);
            Site.eventually(() -> site.run(0, "mirror switchover dr --yes"));

            site.run(0, "topic erase t --key ann" + YES);

            assertThat(site.run(0, WAIT)).containsPattern("t.diverged.1 +standby-\\S+ +clean");
            assertThat(SECRET.filesUnder(standby.cluster.dataDirectory(1))).isEmpty();
            site.run(0, "topic delete t.diverged.1 --purge");
            site.run(0, "topic erasures");
        }
    }

    @Test
    @Tag("full")
    void aTopicThatAFailbackHasSetAsideSaysHowItsFormerStandbyIsCleared() {
        try (Site site = new Site(null);
                Site standby = new Site(null)) {
            failBackWithDivergence(site, standby);
            String repeat = Site.repeat(standby.run(0, "topic erase t --key ann" + YES));
            Site.eventually(() -> assertThat(site.run("topic erase t.diverged.1 --key ann" + repeat + YES)
                            .out())
                    .contains("Erased"));

            String listing = site.run(3, WAIT);
            assertThat(listing).contains("was set aside");
            standby.run(0, WAIT);
            site.run(0, WAIT + " --yes --dismiss " + listing.replaceFirst("(?s).*(standby-\\S+).*", "$1"));
        }
    }

    @Test
    @Tag("full")
    void anOldSourceIsPendingWhileARestoredTopicThereMayHaveTheRecords() {
        try (Site site = new Site(null);
                Site standby = new Site(null)) {
            restore(site);
            standby.run(0, "mirror create dr --topic t --source " + site.cluster.bootstrapServers());
            Site.eventually(() -> assertThat(standby.read("t")).hasSize(2));
            standby.run(0, "mirror switchover dr --yes");
            String repeat = Site.repeat(standby.run(0, "topic erase t --key ann" + YES));
            Site.eventually(() -> assertThat(site.read("t")).hasSize(1));
            site.run(0, "backup run --topic t --repo " + directory);
            site.run(0, "backup prune --keep 30d --record --yes --repo " + directory);
            site.run(3, "topic erase copy --key bob" + YES);
            assertThat(site.run(3, WAIT)).containsPattern("copy +topic-t +pending");

            assertThat(standby.run(3, "topic erasures --wait --timeout 5s")).contains("its topic copy");
            site.run(0, "topic erase copy --key ann" + repeat + YES);

            standby.run(0, WAIT);
            assertThat(SECRET.filesUnder(site.cluster.dataDirectory(1))).isEmpty();
        }
    }
}
