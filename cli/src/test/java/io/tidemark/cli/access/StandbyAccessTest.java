// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.format.Layout;
import io.tidemark.backup.format.RepositoryConfig;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.ObjectStores;
import io.tidemark.cli.Polling;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Users, quotas and ACLs reach a standby and a backup, with the least permissions that the manual lists. */
@Tag("full")
@Timeout(300)
class StandbyAccessTest {
    private static final String[] COPYING = {
        "--operation describe,describe-configs --cluster-resource",
        "--operation describe --group *",
        "--operation read,describe-configs --topic *"
    };

    @Test
    void anApplicationKeepsItsAccessThroughADrillAFailoverAndAFailback(@TempDir Path directory) throws IOException {
        try (SecuredSite east = new SecuredSite(directory.resolve("east"), 1, "User:link");
                SecuredSite west = new SecuredSite(directory.resolve("west"), 1, "User:back")) {
            east.admin("topic create shop.orders --partitions 1");
            east.addUser("link", COPYING);
            east.addUser(
                    "shop-app",
                    "--producer --topic shop. --transactional-id shop. --prefixed",
                    "--consumer --topic shop. --group shop. --prefixed");
            east.addUser("shop-old");
            east.addUser("shop-local");
            east.admin("quota set --user shop-app --producer-byte-rate 10MB/s");
            west.addUser("shop-local");
            west.addUser("back", COPYING);
            west.addSource(east, "link");
            east.addSource(west, "back");
            west.admin("mirror create dr --sync-interval 200ms --source " + east.cluster.bootstrapServers());
            west.admin("mirror alter dr --sync-users --sync-quotas --sync-all-acls --user shop-.* --acl-prefix shop.");
            west.await("user list", users -> users.contains("shop-app") && users.contains("shop-old"));
            assertThat(west.admin("quota list")).contains("shop-app");
            west.await("mirror describe dr", text -> text.contains("--adopt-user: shop-local"));
            assertThat(west.admin("mirror failover dr --dry-run")).contains("--adopt-user: shop-local");

            drill(east, west, directory);
            west.admin("mirror failover dr --yes");
            west.admin("user delete shop-old --yes");
            west.admin("acl remove --user shop-app --operation write --transactional-id shop. --prefixed --yes");
            try (Admin admin = Admin.create(west.cluster.clientConfig())) {
                admin.security().setPassword("shop-app", "changed");
            }
            east.admin("acl add --user link --operation alter --topic * --cluster-resource");
            west.admin("mirror failback dr --yes --timeout 60s");

            east.await("user list", users -> !users.contains("shop-old"));
            east.await("acl list --user shop-app", acls -> !acls.matches("(?s).*write +transactional-id.*"));
            Polling.await().ignoreExceptions().until(() -> principal(
                            east.cluster.security().passwordConfig("shop-app", "changed"))
                    .equals("User:shop-app"));
            east.run("shop-local", 0, "topic list");
            assertThat(audit(west)).contains("MirrorUsers", "MirrorQuotas", "MirrorAcls", "[hidden]");
            assertThat(audit(east).lines().filter(line -> line.contains("ExportUsers")))
                    .as("the link's first copy, and the comparisons of the failback")
                    .hasSizeBetween(2, 3)
                    .allMatch(line -> line.contains("User:link"));
        }
    }

    @Test
    void aFailbackListsAndKeepsWhatWasRevokedWhileTheLinkWasPaused(@TempDir Path directory) throws IOException {
        try (SecuredSite east = new SecuredSite(directory.resolve("east"), 1, "User:link");
                SecuredSite west = new SecuredSite(directory.resolve("west"), 1, "User:back")) {
            east.admin("topic create shop.orders --partitions 1");
            east.addUser("link", COPYING);
            east.admin("acl add --user link --operation alter --topic * --cluster-resource");
            east.addUser("shop-app", "--operation write --topic shop. --prefixed");
            east.addUser("shop-old");
            west.addUser("back", COPYING);
            west.addSource(east, "link");
            east.addSource(west, "back");
            west.admin("mirror create dr --sync-interval 200ms --sync-users --sync-all-acls --user shop-.* --source "
                    + east.cluster.bootstrapServers());
            west.await("user list", users -> users.contains("shop-app") && users.contains("shop-old"));
            west.await("mirror failover dr --dry-run -o json", plan -> !plan.contains("of unknown age"));
            west.admin("mirror pause dr");
            east.admin("user delete shop-old --yes");
            east.admin("acl remove --user shop-app --operation write --topic shop. --prefixed --yes");
            try (Admin admin = Admin.create(east.cluster.clientConfig())) {
                admin.security().setPassword("shop-app", "changed");
            }
            String failover = west.admin("mirror failover dr --yes");

            assertThat(west.run("admin", 3, "mirror failback dr --yes --timeout 60s"))
                    .contains("deleted user shop-old", "password of shop-app", "revoked");
            assertThat(failover).containsPattern("ACLs were last copied at 2.*ago");
            east.await("mirror describe dr", text -> text.contains("deleted user shop-old"));
            assertThat(east.admin("user list")).doesNotContain("shop-old");
            assertThat(east.admin("acl list")).doesNotContain("shop-app");
            assertThat(principal(east.cluster.security().passwordConfig("shop-app", "changed")))
                    .isEqualTo("User:shop-app");

            west.admin("acl add --user back --operation alter --topic * --cluster-resource");
            east.admin("mirror switchover dr --yes --timeout 60s");
            west.await("user list", users -> !users.contains("shop-old"));
            west.await("acl list", acls -> !acls.contains("shop-app"));
        }
    }

    private static void drill(SecuredSite east, SecuredSite west, Path directory) throws IOException {
        Path user = Files.write(
                directory.resolve("app.properties"),
                List.of("sasl.username=shop-app", "sasl.password.file=" + directory.resolve("east/password")));
        String drill = "drill failover dr --partitions 1 --records 10 --source-client-config-file "
                + east.settings("admin") + " --user-config-file " + user;
        assertThat(west.admin(drill + " --user-writes shop.orders --user-group shop.g --user-transactional-id shop.t"))
                .contains(
                        "User:shop-app logged in, and wrote and read the scratch topic", "May write:     shop.orders");
        assertThat(west.run("admin", 3, drill + " --user-reads payroll")).contains("may not read topic payroll");
        Files.write(user, List.of("sasl.username=shop-app", "sasl.password=wrong"));
        assertThat(west.run("admin", 3, drill)).contains("cannot log in").doesNotContain("wrote");
        assertThat(west.admin("acl list")).doesNotContain("tidemark-drill-");
        assertThat(west.admin("consume shop.orders --from earliest")).isEmpty();
    }

    @Test
    void aBackupHoldsUsersOnlyEncryptedAndARestoreLeavesAdministratorsAlone(@TempDir Path directory)
            throws IOException {
        try (SecuredSite site = new SecuredSite(directory, 1, "User:backup")) {
            site.admin("topic create orders --partitions 1");
            site.addUser("backup", COPYING);
            site.addUser("app", COPYING);
            site.addUser("ops");
            site.admin("acl add --user ops --deny --operation alter --cluster-resource");
            site.admin("quota set --user app --producer-byte-rate 10MB/s");
            String repository = " --repo DIR/repo --passphrase-file DIR/password";
            assertThat(site.run("backup", 1, "backup run --include-users --repo DIR/repo"))
                    .contains("encrypted");
            createCheapRepository(site, directory.resolve("repo"));
            assertThat(site.run("app", 3, "backup run --include-users" + repository))
                    .contains("credential.export.users");
            assertThat(site.run("backup", 0, "backup run --include-users --include-quotas" + repository))
                    .contains("administrators are not backed up: backup.");

            site.admin("user delete app --yes");
            site.admin("user delete ops --yes");
            site.admin("acl remove --user ops --deny --operation alter --cluster-resource --yes");
            site.admin("acl add --user ops --operation alter --cluster-resource");
            assertThat(site.admin("backup restore-users --replace --yes" + repository))
                    .contains("restored 1 user and 0 quotas", "it administers this cluster");
            site.run("app", 0, "topic list");
            assertThat(site.admin("user list")).doesNotContain("ops");
            assertThat(site.run("admin", 3, "backup restore-acls --yes" + repository))
                    .contains("added 0 ACLs");

            site.run("backup", 0, "backup prune --keep 30d --record --yes" + repository);
            try (Admin admin = Admin.create(site.cluster.clientConfig())) {
                assertThat(admin.describeBackups().getStatusesList())
                        .anyMatch(status -> status.getPrune().getPassed());
            }
        }
    }

    /** Deriving the key of a real repository takes seconds for each command. */
    private static void createCheapRepository(SecuredSite site, Path location) {
        try (Admin admin = Admin.create(site.cluster.clientConfig());
                ObjectStore store = ObjectStores.open(location.toString())) {
            store.createIfAbsent(
                    Layout.CONFIG,
                    RepositoryConfig.create(admin.describeCluster().getClusterId(), SecuredSite.PASSWORD, 10)
                            .encode());
        }
    }

    private static String principal(ClientConfig config) {
        try (Admin admin = Admin.create(config)) {
            return admin.security().whoAmI().getPrincipal();
        }
    }

    private static String audit(SecuredSite site) throws IOException {
        return Files.readString(site.cluster.dataDirectory(1).resolve("audit/changes.jsonl"));
    }
}
