// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backups by users that have only the ACLs which release 0.3.0 needed. */
@Tag("full")
@Timeout(120)
class HiddenGroupConfigsTest {
    @Test
    void onlyConfigsThatExistAndWereNotWaivedAreAnOmission(@TempDir Path directory) throws IOException {
        try (SecuredSite site = new SecuredSite(directory.resolve("site"), 1)) {
            site.admin("topic create orders");
            site.admin("produce orders -f DIR/lines");
            site.admin("consume orders --group payroll --from earliest --max 1");
            String cluster = "--operation describe,describe-configs --cluster-resource";
            String orders = "--operation read --topic orders";
            site.addUser("all", cluster, orders, "--operation read --topic __consumer_offsets");
            site.addUser("tenant", cluster, orders);
            site.run("all", 0, "backup run --repo DIR/all");

            site.admin("group alter others --set share.auto.offset.reset=earliest");

            site.run("tenant", 0, "backup run --repo DIR/tenant --topic orders --allow-hidden-groups");
            assertThat(site.run("all", 3, "backup run --repo DIR/all")).contains("DescribeConfigs on all groups");
        }
    }
}
