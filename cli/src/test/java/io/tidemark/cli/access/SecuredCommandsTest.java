// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.Outcome;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.diagnostics.SilentNodes;
import io.tidemark.v1.ErrorCode;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands on a secured node, as users with the ACLs that the manual lists. */
@Timeout(180)
class SecuredCommandsTest {
    private static SecuredSite site;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        site = new SecuredSite(directory, 1);
    }

    @AfterAll
    static void stop() {
        site.close();
    }

    @Test
    void aUserDoesWhatItsAclsAllowUntilItIsDeleted() throws IOException {
        site.admin("topic create orders");
        site.addUser("alice", "--producer --topic orders");

        site.run("alice", 0, "produce orders -f DIR/lines");
        assertThat(site.run("alice", 1, "consume orders --from earliest")).contains("User:alice", "orders");
        assertThat(site.admin("user create alice --if-not-exists")).contains("already exists");
        assertThat(site.admin("user delete alice --yes --if-exists")).contains("ACLs still apply");
        assertThat(site.admin("user delete alice --yes --if-exists")).contains("does not exist");
        assertThat(site.run("alice", 1, "user whoami")).contains("UNAUTHENTICATED");
    }

    @Test
    void watchingForStalledWritesNeedsNoAcl() {
        try (Admin admin = Admin.create(site.cluster.security().certificateConfig("erin"))) {
            assertThat(SilentNodes.known(admin).describe(admin)).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void eachMissingAclOfAConsumerEndsTheCommand() throws IOException {
        site.admin("topic create events");
        site.admin("produce events -f DIR/lines");
        site.addUser("bob");
        assertThat(site.run("bob", 1, "consume events")).contains("not authorized");
        site.admin("acl add --user bob --consumer --topic events");
        assertThat(site.run("bob", 1, "produce events -f DIR/lines")).contains("needs Write");
        assertThat(site.run("bob", 1, "consume events --group g --from earliest --max 1"))
                .contains("group g", "User:bob");
        site.admin("acl add --user bob --consumer --topic events --group g");
        assertThat(site.run("bob", 0, "consume events --group g --from earliest --max 1"))
                .startsWith("a\n");

        site.run("admin", 2, "acl remove --user bob --operation read --topic events");
        assertThat(site.admin("acl remove --user bob --operation read --topic events --yes"))
                .contains("removed 1 ACL");
        assertThat(site.run("bob", 0, "group describe g")).contains("events").doesNotContain("left out");

        site.admin("topic create salaries");
        site.admin("group reset g --topic salaries --to earliest --yes");
        assertThat(site.run("bob", 0, "group describe g")).contains("left out").doesNotContain("salaries");
        assertThat(site.run("bob", 0, "group describe g -o json")).containsPattern("\"hidesTopics\": ?true");
    }

    @Test
    @Tag("full")
    void aRunningProducerRecoversFromADenialWithoutGapOrDuplicate() throws IOException {
        site.admin("topic create ledger");
        site.addUser("carol");
        ProducerRecord record = ProducerRecord.of("ledger", null, new byte[1]);
        try (Producer producer =
                Producer.create(site.cluster.security().passwordConfig("carol", SecuredSite.PASSWORD))) {
            for (long offset = 0; offset < 2; offset++) {
                site.admin("acl add --user carol --producer --topic ledger");
                assertThat(producer.send(record).join().offset()).isEqualTo(offset);
                site.admin("acl remove --user carol --operation write --yes");
                assertThatThrownBy(producer.send(record)::join)
                        .cause()
                        .extracting("code", "outcome")
                        .containsExactly(ErrorCode.ERROR_CODE_NOT_AUTHORIZED, Outcome.NOT_WRITTEN);
            }
        }
    }

    @Test
    @Tag("full")
    void quotasAreSetListedAndDeleted() {
        site.admin("quota set --user dave --produce 1KiB/s");
        site.admin("quota set --user User:dave --consume 2KiB");
        assertThat(site.admin("quota list")).containsPattern("dave +1024 +2048");
        site.admin("quota set --user dave --client-id etl --request-percentage 2.5");
        site.admin("quota delete --user dave");
        assertThat(site.admin("quota list"))
                .containsPattern("dave +- +- +2.5 +etl")
                .doesNotContain("1024");
        site.admin("quota delete --user dave --client-id etl");
        assertThat(site.admin("quota list -o json")).doesNotContain("dave");
    }

    @Test
    @Tag("full")
    void topicsAndAclsAreBackedUpAndRestored() throws IOException {
        site.admin("topic create saved");
        site.admin("produce saved -f DIR/lines");
        site.admin("consume saved --group s --from earliest --max 1");
        site.addUser(
                "backup",
                "--operation describe,describe-configs --cluster-resource",
                "--operation describe --topic saved");
        String backUp = "backup run --repo DIR/repo --timeout 1h";
        assertThat(site.run("backup", 1, backUp)).contains("Group offsets are not backed up", "lacks access");
        site.admin("acl add --user backup --operation read --topic saved,__consumer_offsets");
        assertThat(site.run("backup", 0, backUp)).doesNotContain("warning");
        site.admin("acl remove --user backup --topic saved --yes");
        assertThat(site.run("backup", 1, backUp)).contains("no longer authorized to see saved");

        site.addUser(
                "restore",
                "--operation describe,describe-configs --cluster-resource",
                "--operation create,write,alter,read,delete --topic saved,restore-drill. --prefixed",
                "--operation read --group s",
                "--operation read,delete --group restore-drill. --prefixed");
        site.run("restore", 0, "drill restore --repo DIR/repo");
        assertThat(site.run("restore", 0, "backup restore --repo DIR/repo --replace --yes"))
                .contains("restore-acls");
        assertThat(site.admin("backup restore-acls --repo DIR/repo")).contains("would add 2 ACLs");
        site.run("restore", 1, "backup restore-acls --repo DIR/repo --yes");
        site.admin("backup restore-acls --repo DIR/repo --yes");
        assertThat(site.run("backup", 0, "consume saved --from earliest")).startsWith("a\nb\n");
    }
}
