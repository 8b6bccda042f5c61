// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.Polling;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorProblem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(180)
class LostTopicsFailoverTest {
    @Test
    void aLinkDatesOnlyRealDeletionsAndItsFailoverNamesATopicWithoutACopy(@TempDir Path directory) throws IOException {
        try (SecuredSite east = new SecuredSite(directory.resolve("east"), 1);
                SecuredSite west = new SecuredSite(directory.resolve("west"), 1);
                Admin admin = Admin.create(west.cluster.clientConfig())) {
            for (String topic : List.of("clash", "deleted", "hidden", "orders")) {
                east.admin("topic create " + topic + " --partitions 1");
            }
            west.admin("topic create clash --partitions 1");
            east.addUser(
                    "link",
                    "--operation describe --cluster-resource --group *",
                    "--operation read,describe-configs --topic *");
            west.addSource(east, "link");
            west.admin("mirror create dr --sync-interval 200ms --source " + east.cluster.bootstrapServers());
            Polling.await()
                    .until(
                            () -> admin.mirrors().describe("dr").getPartitionsList(),
                            copies ->
                                    copies.size() == 3 && copies.stream().allMatch(copy -> copy.getKeptUntilMs() > 0));

            east.admin("acl add --deny --user link --operation all --topic hidden");
            east.admin("topic delete deleted");

            MirrorDescription mirror = Polling.await()
                    .until(
                            () -> admin.mirrors().describe("dr"),
                            seen -> dated(seen).contains("deleted")
                                    && seen.getReport().getProblemsCount() == 3);
            assertThat(dated(mirror)).containsExactly("deleted");
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThat(west.run("admin", 3, "mirror failover dr --yes"))
                        .contains("or lack partitions: clash.", "not all their partitions: clash.")
                        .doesNotContain("at risk");
            }
        }
    }

    private static List<String> dated(MirrorDescription mirror) {
        return mirror.getReport().getProblemsList().stream()
                .filter(problem -> problem.getDeletedMs() > 0)
                .map(MirrorProblem::getSubject)
                .toList();
    }
}
