// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.Polling;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.Acknowledgement;
import io.tidemark.client.consumer.ShareConsumer;
import io.tidemark.client.consumer.ShareRecord;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.DeadLetterAuthor;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Dead letters never get more rights than the user who configured them, wherever those configs travel. */
@Tag("full")
@Timeout(240)
class DeadLetterRightsTest {
    private static final String CLUSTER = "--operation describe,describe-configs --cluster-resource";
    private static final String COPY = "errors.deadletterqueue.copy.record.enable";
    private static final String TOPIC = "errors.deadletterqueue.topic.name";

    @Test
    void aRestoreNeitherLendsNorBorrowsRightsAndABackupObeysADeny(@TempDir Path directory) throws IOException {
        try (SecuredSite site = new SecuredSite(directory.resolve("site"), 1)) {
            site.admin("topic create jobs");
            site.admin("topic create dlq.jobs --config errors.deadletterqueue.group.enable=true");
            site.admin("produce jobs -f DIR/lines");
            site.addUser("owner", "--operation alter-configs --group workers", "--operation read --topic jobs");
            site.run(
                    "owner",
                    0,
                    "group alter workers --set share.auto.offset.reset=earliest --set " + TOPIC + "=dlq.jobs --set "
                            + COPY + "=true");
            site.admin("group alter secret --set share.isolation.level=read_committed");
            site.addUser(
                    "operator",
                    CLUSTER,
                    "--operation create,write,alter,read,delete --topic *",
                    "--operation read,alter-configs --group workers");

            assertThat(site.run("operator", 0, "group configs")).contains("read_committed");
            site.admin("acl add --user operator --deny --operation describe-configs --group secret");
            assertThat(site.run("operator", 0, "group configs"))
                    .contains("dlq.jobs")
                    .doesNotContain("read_committed");

            site.run("operator", 0, "backup run --repo DIR/repo --allow-hidden-groups");
            site.admin("topic delete jobs");
            site.admin("topic delete dlq.jobs");
            try (GroupAdmin groups = GroupAdmin.create(site.cluster.clientConfig())) {
                groups.alterGroupConfigs("workers", Map.of(), List.of(TOPIC, COPY, "share.auto.offset.reset"));
                assertThat(site.run("operator", 0, "backup restore --yes --repo DIR/repo"))
                        .contains("workers write dead letters with the rights of the users who configured them");
                assertThat(authors(groups)).containsExactly("owner", "operator");
            }

            rejectTwo(site.cluster);
            Polling.await().untilAsserted(() -> assertThat(site.admin("group describe workers"))
                    .contains("stay unfinished: User:owner lacks"));
            assertThat(site.admin("consume dlq.jobs")).doesNotContain("a\nb\n");
            site.admin("acl add --user owner --operation write --topic dlq.jobs");
            site.await("consume dlq.jobs", text -> text.contains("a\nb\n"));
        }
    }

    @Test
    void configsThatWereSetWithoutAclsNameTheAnonymousUser() {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1);
                GroupAdmin groups = GroupAdmin.create(cluster.clientConfig())) {
            groups.alterGroupConfigs("workers", Map.of(TOPIC, "dlq.jobs"), List.of());

            assertThat(authors(groups)).containsExactly("ANONYMOUS");
        }
    }

    /** The provisional authors of the workers' dead letters. */
    private static List<String> authors(GroupAdmin groups) {
        return groups.listGroupConfigs().getGroupsList().stream()
                .filter(row -> row.getGroupId().equals("workers"))
                .flatMap(row -> row.getDeadLetterAuthorsList().stream())
                .filter(DeadLetterAuthor::getProvisional)
                .map(DeadLetterAuthor::getUser)
                .toList();
    }

    private static void rejectTwo(EmbeddedCluster cluster) {
        try (ShareConsumer worker = ShareConsumer.create(cluster.clientConfig().with("group.id", "workers"))) {
            worker.subscribe(List.of("jobs"));
            for (int rejected = 0; rejected < 2; worker.commitSync()) {
                for (ShareRecord job : worker.poll(Duration.ofMillis(200))) {
                    worker.acknowledge(job, Acknowledgement.REJECT);
                    rejected++;
                }
            }
        }
    }
}
