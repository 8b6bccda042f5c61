// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
@Timeout(120)
class HiddenLagTest {
    @Test
    void aUserWhoMayNotDescribeTheTopicsSeesTheGroupWithoutALag(@TempDir Path directory) throws IOException {
        try (SecuredSite site = new SecuredSite(directory.resolve("site"), 1)) {
            site.admin("topic create orders");
            site.admin("produce orders -f DIR/lines");
            site.admin("consume orders --group payroll --from earliest --max 1");
            site.addUser("lister", "--operation describe --group *");

            assertThat(site.admin("group list --lag")).containsPattern("payroll .* consumer +[1-9]");
            assertThat(site.run("lister", 0, "group list")).containsPattern("payroll .* consumer +-");
            assertThat(site.run("lister", 0, "group list --lag")).containsPattern("payroll .* consumer +- ");
        }
    }
}
