// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backups and restores by users whose ACLs do not let them read the configs of groups. */
@Tag("full")
@Timeout(240)
class HiddenGroupConfigsTest {
    private static final String CLUSTER = "--operation describe,describe-configs --cluster-resource";

    @Test
    void theyKeepWorkingAndOmitOnlyTheConfigsOfRestoredGroups(@TempDir Path directory) throws IOException {
        try (SecuredSite site = new SecuredSite(directory.resolve("site"), 1);
                SecuredSite target = new SecuredSite(directory.resolve("target"), 1)) {
            site.admin("topic create orders");
            site.admin("produce orders -f DIR/lines");
            site.admin("consume orders --group payroll --from earliest --max 1");
            site.admin("group alter others --set share.auto.offset.reset=earliest");
            String orders = "--operation read --topic orders";
            site.addUser("all", CLUSTER, orders, "--operation read --topic __consumer_offsets");
            site.addUser("tenant", CLUSTER, orders);
            target.addUser(
                    "restorer",
                    CLUSTER,
                    "--operation create,write,alter,read,delete --topic *",
                    "--operation read --group *");
            String repo = " --repo " + directory.resolve("all");

            site.run("all", 0, "backup run" + repo);
            site.run("tenant", 0, "backup run --repo DIR/tenant --topic orders --allow-hidden-groups");
            assertThat(site.run("tenant", 0, "group configs")).doesNotContain("earliest");
            assertThat(target.run("restorer", 0, "backup restore --yes" + repo))
                    .contains("others do not get their configs");

            site.admin("group alter payroll --set consumer.session.timeout.ms=50000");
            site.run("all", 0, "backup run" + repo);
            target.admin("topic delete orders");
            assertThat(target.run("restorer", 3, "backup restore --yes" + repo))
                    .contains("Incomplete: The groups payroll do not get their configs");
            assertThat(target.admin("consume orders")).contains("a\n", "b\n");

            target.admin("topic delete orders");
            target.admin("backup restore --yes" + repo);
            assertThat(target.admin("group configs")).contains("earliest", "50000");
        }
    }
}
