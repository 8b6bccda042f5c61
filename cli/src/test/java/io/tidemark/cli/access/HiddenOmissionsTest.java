// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What ACLs hide from a link or a backup is reported, without its names. */
@Tag("full")
@Timeout(300)
class HiddenOmissionsTest {
    @Test
    void aLinkAndABackupReportWhatTheyDoNotCarry(@TempDir Path directory) throws IOException {
        try (SecuredSite east = new SecuredSite(directory.resolve("east"), 1);
                SecuredSite west = new SecuredSite(directory.resolve("west"), 1)) {
            east.admin("topic create orders");
            east.admin("topic create orders-old");
            east.admin("topic create salaries");
            east.admin("produce orders -f DIR/lines");
            east.admin("consume orders --group payroll --from earliest --max 1");
            east.addUser(
                    "link",
                    "--operation describe --cluster-resource",
                    "--operation read,describe-configs --topic orders --prefixed");
            west.addSource(east, "link");
            west.admin("mirror create dr --sync-interval 200ms --source " + east.cluster.bootstrapServers());

            west.await("mirror describe dr", text -> text.contains("Left out"));
            assertThat(west.admin("mirror describe dr"))
                    .contains("topics and groups that User:link may not describe", "Quotas: could not be checked")
                    .doesNotContain("salaries", "payroll", "unhealthy");
            east.cluster.kill(1);
            west.await("mirror describe dr", text -> text.contains("Error:"));
            assertThat(west.admin("mirror failover dr --dry-run -o json")).contains("Hidden by ACLs: the source has");

            east.cluster.start(1);
            east.cluster.awaitReady();
            east.admin("acl add --user link --operation describe-configs --cluster-resource");
            assertThat(east.run("link", 0, "backup run --repo DIR/backup --topic orders --allow-hidden-groups"))
                    .contains("topics that User:link may not describe", "Passwords are not backed up", "orders-old");
        }
    }
}
