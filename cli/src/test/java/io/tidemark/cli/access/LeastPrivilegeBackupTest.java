// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup whose user sees only the topics that it is meant to back up. */
@Tag("full")
class LeastPrivilegeBackupTest {
    private static final String BACK_UP = "backup run --repo DIR/repo";

    @Test
    void itTellsATopicThatLeftItsSightFromOneThatWasDeleted(@TempDir Path directory) throws IOException {
        try (SecuredSite site = new SecuredSite(directory, 1)) {
            site.admin("topic create orders");
            site.addUser(
                    "backup",
                    "--operation describe,describe-configs --cluster-resource",
                    "--operation read --topic orders,__consumer_offsets");
            site.run("backup", 0, BACK_UP);

            site.admin("topic delete orders");
            site.admin("topic create orders --config delete.grace.ms=3600000");
            site.run("backup", 0, BACK_UP);
            site.admin("topic delete orders");
            site.admin("topic create orders");
            site.run("backup", 0, BACK_UP);

            site.admin("backup restore --repo DIR/repo --replace --yes");
            assertThat(site.run("backup", 3, BACK_UP)).contains("orders.replaced-");
            site.run("backup", 3, BACK_UP);
            site.admin("acl add --user backup --operation read --topic orders.replaced- --prefixed");
            site.run("backup", 0, BACK_UP);

            site.admin("backup restore-acls --repo DIR/repo --yes");
            assertThat(site.run("admin", 3, "backup restore-acls --repo DIR/repo --to-time 2999-01-01 --yes"))
                    .contains("The backup ends");
        }
    }
}
