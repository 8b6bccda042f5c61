// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.Polling;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.Acknowledgement;
import io.tidemark.client.consumer.ShareConsumer;
import io.tidemark.client.consumer.ShareRecord;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.v1.AlterGroupConfigsRequest;
import io.tidemark.v1.DeadLetterAuthor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Dead-letter configs that come from another cluster, or claim to. */
@Tag("full")
@Timeout(180)
class DeadLetterCopiesTest {
    private static final String TOPIC = "errors.deadletterqueue.topic.name";
    private static final String CREATE_TARGET =
            "topic create dlq.jobs --partitions 1 --config errors.deadletterqueue.group.enable=true";
    private static final String CONFIGURE = "group alter workers --set share.auto.offset.reset=earliest --set " + TOPIC
            + "=dlq.jobs --set errors.deadletterqueue.copy.record.enable=true";

    private final Path directory;

    DeadLetterCopiesTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void aUserCannotSpendTheQuotaOfAnotherByNamingItAsAnAuthor() throws IOException {
        try (SecuredSite site = new SecuredSite(directory, 1)) {
            site.admin("topic create jobs --partitions 1");
            site.admin(CREATE_TARGET);
            site.admin("produce jobs -f " + Files.write(directory.resolve("jobs"), Collections.nCopies(400, "job")));
            site.admin("group alter workers --set share.auto.offset.reset=earliest");
            site.addUser("payments", "--operation write --topic *");
            site.addUser("tenant", "--operation alter-configs --group workers", "--operation write --topic dlq.jobs");
            site.admin("quota set --user payments --produce 16");
            ClientConfig tenant = site.cluster
                    .security()
                    .anonymousConfig()
                    .with("sasl.username", "tenant")
                    .with("sasl.password.file", directory.resolve("password").toString());
            try (GroupAdmin groups = GroupAdmin.create(tenant)) {
                groups.alterGroupConfigs(AlterGroupConfigsRequest.newBuilder()
                        .setGroupId("workers")
                        .putSet(TOPIC, "dlq.jobs")
                        .addDeadLetterAuthors(author("tenant"))
                        .addDeadLetterAuthors(author("payments"))
                        .build());
            }

            reject(site, 400);

            Polling.await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> assertThat(
                            site.admin("group describe workers"))
                    .containsPattern("jobs-0 +400 +400 "));
        }
    }

    private static DeadLetterAuthor author(String user) {
        return DeadLetterAuthor.newBuilder().setUser(user).setHost("127.0.0.1").build();
    }

    @Test
    void aLinksSourceCannotWriteToATopicOutsideTheLink() throws IOException {
        try (SecuredSite east = new SecuredSite(directory.resolve("east"), 1);
                SecuredSite west = new SecuredSite(directory.resolve("west"), 1)) {
            startQueue(east);
            west.addSource(east, "admin");
            west.admin(CREATE_TARGET);
            west.admin(
                    "mirror create dr --topic jobs --sync-interval 50ms --source " + east.cluster.bootstrapServers());
            west.await("consume jobs", text -> text.contains("a\nb\n"));
            west.await("group configs", text -> text.contains("dlq.jobs"));
            west.admin("mirror failover dr --yes --no-fence");

            reject(west, 2);

            assertLettersWaitUntilConfirmed(west);
        }
    }

    @Test
    void aStandbyGetsTheDefaultLettersProtectsThemAndContinuesThemAfterAFailover() throws IOException {
        try (SecuredSite east = new SecuredSite(directory.resolve("east"), 1);
                SecuredSite west = new SecuredSite(directory.resolve("west"), 1)) {
            east.admin("topic create jobs --partitions 1");
            east.admin("produce jobs -f DIR/lines");
            west.addSource(east, "admin");
            west.addUser("stranger", "--operation read --topic *", "--deny --operation read --topic jobs");
            west.admin("mirror create dr --sync-interval 50ms --source " + east.cluster.bootstrapServers());
            reject(east, 2);
            west.await("consume jobs.share-dlq", "a\nb\n"::equals);
            west.await("group describe workers", text -> text.matches("(?s).*jobs-0 +2 +2 .*"));
            assertThat(west.run("stranger", 1, "consume jobs.share-dlq")).contains("TOPIC_READ");

            west.admin("mirror failover dr --yes --no-fence");
            west.admin("produce jobs -f DIR/lines");
            reject(west, 2);

            west.await("consume jobs.share-dlq", "a\nb\na\nb\n"::equals);
        }
    }

    @Test
    void aBackupCannotWriteToATopicThatTheClusterAlreadyHad() throws IOException {
        try (SecuredSite site = new SecuredSite(directory.resolve("site"), 1);
                SecuredSite target = new SecuredSite(directory.resolve("target"), 1)) {
            startQueue(site);
            String repo = " --repo " + directory.resolve("repo");
            site.admin("backup run" + repo);
            target.admin(CREATE_TARGET);
            target.admin("backup restore --yes --topic jobs" + repo);

            reject(target, 2);

            assertLettersWaitUntilConfirmed(target);
        }
    }

    @Test
    void aRestoredAuthorGetsOnlyTheTopicThatWasRestoredWithIt() throws IOException {
        try (SecuredSite site = new SecuredSite(directory, 1)) {
            startQueue(site);
            site.admin("backup run --repo DIR/repo");

            removeQueue(site);
            site.admin("backup restore --yes --repo DIR/repo");
            assertThat(site.admin("group describe workers")).doesNotContain("dead letters");
            site.admin("topic delete dlq.jobs");
            site.admin(CREATE_TARGET);
            assertThat(site.admin("group describe workers")).contains("copied from another cluster");

            removeQueue(site);
            site.run("admin", 3, "backup restore --yes --topic jobs --repo DIR/repo");
            site.admin(CREATE_TARGET);
            reject(site, 2);
            assertLettersWaitUntilConfirmed(site);
        }
    }

    private static void removeQueue(SecuredSite site) {
        site.admin("topic delete jobs");
        site.admin("topic delete dlq.jobs");
        site.admin("group alter workers --remove share.auto.offset.reset --remove " + TOPIC
                + " --remove errors.deadletterqueue.copy.record.enable");
    }

    @Test
    void aMirroredAuthorGetsOnlyTheTopicThatWasMirroredWithIt() throws IOException {
        try (SecuredSite east = new SecuredSite(directory.resolve("east"), 1);
                SecuredSite west = new SecuredSite(directory.resolve("west"), 1)) {
            startQueue(east);
            east.admin("group reset early --share --topic jobs --to earliest --yes");
            east.admin("group alter early --set " + TOPIC + "=dlq.later");
            west.addSource(east, "admin");
            west.admin("mirror create dr --sync-interval 50ms --source " + east.cluster.bootstrapServers());
            west.await("consume jobs", text -> text.contains("a\nb\n"));
            west.await("group configs", text -> text.contains("dlq.jobs") && text.contains("dlq.later"));
            west.await("group describe early", text -> text.contains("jobs-0"));
            Polling.await().untilAsserted(() -> assertThat(west.admin("group describe workers"))
                    .contains("jobs-0")
                    .doesNotContain("dead letters"));
            west.admin("mirror failover dr --yes --no-fence");

            assertThat(west.admin("group describe workers")).doesNotContain("dead letters");
            west.admin(CREATE_TARGET.replace("dlq.jobs", "dlq.later"));
            assertThat(west.admin("group describe early")).contains("copied from another cluster");
            west.admin("topic delete dlq.jobs");
            west.admin(CREATE_TARGET);
            reject(west, 2);
            assertLettersWaitUntilConfirmed(west);
        }
    }

    private static void assertLettersWaitUntilConfirmed(SecuredSite site) {
        // The end lies beyond the skipped offsets, and the lag is that of both jobs.
        assertThat(site.admin("group describe workers"))
                .contains("copied from another cluster")
                .containsPattern("jobs-0 +0 +\\d+ +2 ");
        assertThat(site.admin("consume dlq.jobs")).doesNotContain("a\nb\n");
        site.admin("group alter workers --set " + TOPIC + "=dlq.jobs");
        site.await("consume dlq.jobs", text -> text.contains("a\nb\n"));
    }

    @Test
    void aRestoreWarnsOfADeadLetterTopicThatItLeavesMissing() throws IOException {
        try (SecuredSite site = new SecuredSite(directory.resolve("site"), 1);
                SecuredSite target = new SecuredSite(directory.resolve("target"), 1)) {
            startQueue(site);
            String repo = " --repo " + directory.resolve("repo");
            site.admin("backup run" + repo);
            String warning = "workers have a dead-letter topic that is neither";

            assertThat(target.admin("backup restore --dry-run" + repo)).doesNotContain(warning);
            assertThat(target.admin("backup restore --dry-run --topic jobs" + repo))
                    .contains(warning);
            target.admin(CREATE_TARGET);
            assertThat(target.admin("backup restore --dry-run --topic jobs" + repo))
                    .doesNotContain(warning);
        }
    }

    private static void startQueue(SecuredSite site) {
        site.admin("topic create jobs --partitions 1");
        site.admin(CREATE_TARGET);
        site.admin("produce jobs -f DIR/lines");
        site.admin("group reset workers --share --topic jobs --to earliest --yes");
        site.admin(CONFIGURE);
    }

    private static void reject(SecuredSite site, int count) {
        try (ShareConsumer worker =
                ShareConsumer.create(site.cluster.clientConfig().with("group.id", "workers"))) {
            worker.subscribe(List.of("jobs"));
            for (int rejected = 0; rejected < count; worker.commitSync()) {
                for (ShareRecord job : worker.poll(Duration.ofMillis(200))) {
                    worker.acknowledge(job, Acknowledgement.REJECT);
                    rejected++;
                }
            }
        }
    }
}
