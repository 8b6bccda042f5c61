// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupListener;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.run.BackupProgress;
import io.tidemark.backup.store.DirectoryStore;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies that outlast the topic, the link or the read by which a cluster knew of them. */
@Tag("ci")
class ForgottenCopiesTest {
    private static final String YES = " --reason ticket --yes";
    private static final String WAIT = "topic erasures --wait --timeout 40s";
    private static final String ERASE = "topic erase t --key k-secret0" + YES;
    private static final MarkerSearch SECRET = new MarkerSearch("k-secret0");

    @TempDir
    Path directory = Path.of("");

    private void restore(Site site, String configs, int records) {
        site.run(0, "topic create t --partitions 1" + configs);
        site.write("t", "k-secret", records);
        site.run(0, "backup run --topic t --repo " + directory);
        site.run(0, "backup restore --rename t=copy --release-hold --yes --repo " + directory);
    }

    private void eraseAllButTheDeletedCopy(Site site) {
        site.run(0, "topic delete copy");
        site.run(3, ERASE + " --repo " + directory);
        assertThat(site.run(3, WAIT)).containsPattern("replicas +clean").containsPattern("deleted-copy +pending");
    }

    @Test
    @Tag("full")
    void aPurgedCopyIsPendingUntilABrokerThatWasDownHasDeletedIt() {
        try (Site site = new Site(null, EmbeddedCluster.builder().nodes(3))) {
            restore(site, "", 2);
            eraseAllButTheDeletedCopy(site);
            site.cluster.stop(3);
            Site.eventually(() -> site.run(0, "topic delete copy --purge"));

            assertThat(SECRET.filesUnder(site.cluster.dataDirectory(3))).isNotEmpty();
            assertThat(site.run(3, "topic erasures")).containsPattern("remains-copy +pending");
            site.cluster.start(3);
            site.run(0, WAIT);
            assertThat(SECRET.filesUnder(site.cluster.dataDirectory(3))).isEmpty();
        }
    }

    @Test
    void theStrayLogsOfAPurgedCopyAreGoneBeforeTheConfirmation() throws IOException {
        try (Site site = new Site(null)) {
            restore(site, "", 2);
            eraseAllButTheDeletedCopy(site);
            leaveStray(site, log -> log);
            site.run(0, "topic delete copy --purge");

            site.run(0, WAIT);
            assertThat(SECRET.filesUnder(site.cluster.dataDirectory(1))).isEmpty();
        }
    }

    /** Copies the log of the restored topic, as a quarantine would leave it. */
    private static Path leaveStray(Site site, UnaryOperator<String> name) throws IOException {
        Path segment = SECRET.filesUnder(site.cluster.dataDirectory(1)).stream()
                .filter(file -> file.toString().contains("/copy-0."))
                .findFirst()
                .orElseThrow();
        Path log = Objects.requireNonNull(segment.getParent());
        Path stray = Files.createDirectory(
                log.resolveSibling(name.apply(log.getFileName().toString()) + ".stray"));
        Files.copy(segment, stray.resolve(segment.getFileName()));
        return stray;
    }

    @Test
    void theStrayLogsOfACopyThatWasPurgedEarlierGoWithTheErasure() throws IOException {
        try (Site site = new Site(null)) {
            restore(site, "", 2);
            Path stray = leaveStray(site, log -> log);
            site.run(0, "topic delete copy --purge");
            site.run(0, "topic create other --partitions 1");
            site.write("other", "k-other", 1);
            site.run(0, "topic erase other --key k-other0" + YES);
            site.run(0, WAIT);
            assertThat(stray).exists();

            site.run(0, ERASE + " --repo " + directory);

            site.run(0, WAIT);
            assertThat(SECRET.filesUnder(site.cluster.dataDirectory(1))).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void aDrillOrARestoreAfterAnErasureLeavesNothingPending() {
        try (Site site = new Site(null)) {
            restore(site, "", 2);
            site.run(0, ERASE + " --repo " + directory);
            site.run(0, WAIT);

            site.run(0, "drill restore --repo " + directory);
            site.run(0, WAIT);

            site.run(0, "topic delete t --purge");
            site.run(0, "backup restore --topic t --yes --repo " + directory);
            site.run(0, WAIT);
            assertThat(SECRET.filesUnder(site.cluster.dataDirectory(1))).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void aCopyOfAPurgedTopicWithTheSameNameIsSearched() {
        try (Site site = new Site(null)) {
            restore(site, "", 2);
            site.run(0, "topic delete t --purge");
            site.run(0, "topic create t --partitions 1");
            site.run(0, "backup run --repo " + directory);

            site.run(0, ERASE + " --repo " + directory);

            site.run(0, WAIT);
            assertThat(site.read("copy")).hasSize(1);
            assertThat(SECRET.filesUnder(site.cluster.dataDirectory(1))).isEmpty();
            assertThat(SECRET.filesUnder(directory)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"t.share-dlq", "t"})
    @Tag("full")
    void aPruneConfirmsNothingForAPurgedOriginalOrLetterTopicThatWasNotSearched(String purged) {
        try (Site site = new Site(null)) {
            restore(site, "", 2);
            site.run(0, "topic create --partitions 1 --if-not-exists " + purged);
            site.write(purged, "k-secret", 1);
            site.run(0, "backup run --repo " + directory);
            site.run(0, "topic delete --purge " + purged);
            site.run(3, "topic erase --key k-secret0" + YES + (purged.equals("t") ? " copy" : " t"));
            site.run(0, "backup run --repo " + directory);
            site.run("backup prune --keep 30d --record --yes --repo " + directory);

            assertThat(SECRET.filesUnder(directory)).isNotEmpty();
            assertThat(site.run(3, WAIT)).containsPattern("backup-\\S+ +pending");
        }
    }

    @Test
    @Tag("full")
    void aRestoredTopicTakesOverTheRepositoryOfItsPurgedOriginal() {
        try (Site site = new Site(null)) {
            restore(site, "", 2);
            site.run(0, "topic delete t --purge");
            String repeat = Site.repeat(site.run(0, "topic erase copy --key k-secret0" + YES));

            assertThat(site.run(3, WAIT)).containsPattern("backup-\\S+ +pending");
            site.run("backup run --repo " + directory);
            site.run(0, "topic erase copy --key k-secret0 --repo " + directory + repeat + YES);
            site.run(0, WAIT);
            assertThat(SECRET.filesUnder(directory)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("full")
    void theBackupOfAPurgedCopyIsSearchedBeforeItsRepositoryConfirms(boolean isPurgedFirst) {
        try (Site site = new Site(null)) {
            restore(site, "", 2);
            site.run(0, "backup run --repo " + directory);
            site.run(0, "topic delete copy" + (isPurgedFirst ? " --purge" : ""));
            String repeat = Site.repeat(site.run(3, ERASE));
            site.run(0, "backup run --repo " + directory);
            String prune = "backup prune --keep 30d --record --yes --repo " + directory;
            site.run(prune);
            site.run(0, "topic delete copy --purge --if-exists");
            site.run(prune);

            assertThat(SECRET.filesUnder(directory)).isNotEmpty();
            assertThat(site.run(3, WAIT)).containsPattern("backup-\\S+ +pending +it has the purged copy copy");
            site.run(0, ERASE + repeat + " --repo " + directory);
            site.run(0, WAIT);
            assertThat(SECRET.filesUnder(directory)).isEmpty();

            site.run(0, "topic erase t --key k-secret1 --repo " + directory + YES);
            site.run(0, WAIT);
            assertThat(new MarkerSearch("k-secret1").filesUnder(directory)).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void aStrayLogOfAnUnknownTopicIsKeptAndPending(@TempDir Path elsewhere) throws IOException {
        try (Site site = new Site(null)) {
            restore(site, "", 2);
            Path stray = leaveStray(site, log -> "forgotten-0." + new UUID(5, 5));
            site.run(0, ERASE + " --repo " + directory);

            Site.eventually(() -> assertThat(site.run(3, "topic erasures")).contains("forgotten-0."));
            Files.move(stray, elsewhere.resolve("stray"));
            site.run(0, WAIT);
        }
    }

    @Test
    @Tag("full")
    void aReplacedStoreIsPendingUntilItIsDismissed(@TempDir Path store, @TempDir Path next) {
        try (Site site = new Site(store)) {
            restore(site, Site.TIERED, 20);
            site.awaitRemote("t", 0, 1);
            site.awaitRemote("copy", 0, 1);
            site.cluster.stop(1);
            site.cluster.start(1, Map.of("remote.log.storage.url", next.toString()));
            site.cluster.awaitReady();
            site.run(0, "topic delete copy --purge");
            site.run(
                    0, "topic alter t --yes --set remote.storage.enable=false --set remote.log.delete.on.disable=true");
            Site.eventually(() -> site.run(0, "tier init --yes"));
            site.run(0, ERASE + " --repo " + directory);

            String listing = site.run(3, WAIT);
            assertThat(SECRET.filesUnder(store)).isNotEmpty();
            assertThat(listing).containsPattern("replicas +clean").containsPattern("remains-copy +pending");
            site.run(3, WAIT + " --yes --dismiss remains-copy");
            site.run(0, WAIT + " --yes --dismiss " + listing.replaceFirst("(?s).* (store-\\S+).*", "$1"));
        }
    }

    @Test
    @Tag("full")
    void theObjectsOfAPurgedCopyAreGoneBeforeTheConfirmation(@TempDir Path store) throws IOException {
        try (Site site = new Site(store)) {
            restore(site, Site.TIERED, 20);
            site.awaitRemote("copy", 0, 1);
            site.run(3, "topic erase t --partition 0 --offsets 0 --repo " + directory + YES);
            assertThat(site.run(3, WAIT)).containsPattern("topic-copy +pending");
            List<Path> objects = site.objects(store, "copy");
            Path unfinished = Files.copy(
                    objects.get(0),
                    Files.createDirectories(store.resolve(".tmp")).resolve(new UUID(5, 5).toString()));
            site.run(0, "topic delete copy --purge");

            site.run(0, WAIT);
            assertThat(objects).isNotEmpty().noneMatch(Files::exists);
            assertThat(unfinished).doesNotExist();
        }
    }

    @Test
    @Tag("full")
    void theOldSourceOfAFailoverStaysPendingAfterASecondMove() {
        try (Site first = new Site(null);
                Site second = new Site(null);
                Site third = new Site(null)) {
            first.run(0, "topic create t --partitions 1");
            first.write("t", "k-secret", 1);
            second.run(0, "mirror create dr --topic t --source " + first.cluster.bootstrapServers());
            Site.eventually(() -> assertThat(second.read("t")).hasSize(1));
            second.run("mirror failover dr --no-fence --yes");
            second.run(0, "mirror delete dr --yes");
            third.run(0, "mirror create next --topic t --source " + second.cluster.bootstrapServers());
            Site.eventually(() -> assertThat(third.read("t")).hasSize(1));
            Site.eventually(() -> third.run(0, "mirror switchover next --yes"));
            third.run(0, ERASE);
            Site.eventually(() -> assertThat(second.run(WAIT).out()).containsPattern("replicas +clean"));

            assertThat(SECRET.filesUnder(first.cluster.dataDirectory(1))).isNotEmpty();
            assertThat(third.run(3, "topic erasures --wait --timeout 8s")).containsPattern("standby-\\S+ +pending");
            String source = second.run(3, WAIT).replaceFirst("(?s).*(source-\\S+).*", "$1");
            second.run(0, WAIT + " --yes --dismiss " + source);
            third.run(0, WAIT);
        }
    }

    /** Holds a backup's own thread, while its reads continue. */
    private static final class Stepper implements BackupListener {
        private final AtomicReference<CompletableFuture<Boolean>> held = new AtomicReference<>();
        private volatile boolean holdsAfterRead;
        private volatile boolean holdsAfterCommit;
        private long commits;

        @Override
        public void onProgress(BackupProgress progress) {
            boolean hasCommitted = progress.commits() > commits;
            commits = progress.commits();
            if (hasCommitted ? holdsAfterCommit : holdsAfterRead) {
                CompletableFuture<Boolean> release = new CompletableFuture<>();
                held.set(release);
                release.join();
            }
        }

        void runUntil(boolean read, boolean commit) {
            holdsAfterRead = read;
            holdsAfterCommit = commit;
            CompletableFuture<Boolean> release = held.getAndSet(null);
            if (release != null) {
                release.complete(true);
            }
            Site.eventually(() -> assertThat(held.get() != null).isEqualTo(read || commit));
        }
    }

    @Test
    @Tag("full")
    void whatABackupHasReadAheadIsSearched() {
        Stepper stepper = new Stepper();
        BackupOptions options = BackupOptions.defaults()
                .withTopics(Pattern.compile("t"))
                .withInterval(Duration.ofMillis(500))
                .withListener(stepper);
        try (Site site = new Site(null);
                Backup backup = Backup.create(site.cluster.clientConfig(), new DirectoryStore(directory), options)) {
            site.run(0, "topic create t --partitions 1");
            var running = CompletableFuture.supplyAsync(backup::follow, task -> new Thread(task).start());
            try {
                Site.eventually(
                        () -> assertThat(backup.status().lastRestorableMs()).isPositive());
                stepper.runUntil(true, false);
                site.write("t", "k-secret", 2);
                // Nothing shows when the records have been read ahead.
                await().pollDelay(Duration.ofSeconds(2)).until(() -> true);
                site.run(0, "topic trim t --partition 0 --before 2 --yes");
                String repeat = Site.repeat(site.run(3, ERASE));
                stepper.runUntil(false, true);
                site.run(0, ERASE + repeat + " --repo " + directory);
                stepper.runUntil(false, true);
                stepper.runUntil(false, true);
            } finally {
                stepper.runUntil(false, false);
                backup.stop();
                running.join();
            }

            site.run(0, WAIT);
            assertThat(SECRET.filesUnder(directory)).isEmpty();
            assertThat(new MarkerSearch("k-secret1").filesUnder(directory)).isNotEmpty();
        }
    }
}
