// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A failover by a user that may alter the source's topics, but not its cluster. */
@Tag("full")
@Timeout(300)
class LeastFenceTest {
    @Test
    void aSourceThatDeniesTheFenceOnNamesGetsEachNewTopicFenced(@TempDir Path directory) throws IOException {
        try (SecuredSite east = new SecuredSite(directory.resolve("east"), 1);
                SecuredSite west = new SecuredSite(directory.resolve("west"), 1)) {
            east.admin("topic create orders --partitions 1");
            east.addUser(
                    "link",
                    "--operation describe --cluster-resource --group *",
                    "--operation read,describe-configs,alter --topic orders --prefixed");
            west.addSource(east, "link");
            west.admin("mirror create dr --sync-interval 200ms --source " + east.cluster.bootstrapServers());
            west.await("mirror describe dr", text -> text.contains("copying"));
            west.admin("mirror failover dr --yes");
            west.await(
                    "mirror describe dr", Pattern.compile("Source fenced: +yes").asPredicate());

            east.admin("topic create orders-new --partitions 1");

            east.await("topic describe orders-new", text -> text.contains("read-only"));
        }
    }
}
