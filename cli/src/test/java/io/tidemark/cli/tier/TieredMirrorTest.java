// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.Admin;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The source of a link, which reads it with Kafka's protocol, gives up the tier of a topic. */
@Tag("ci")
@Timeout(120)
class TieredMirrorTest {
    private static final String OFF = " --set remote.storage.enable=false --set remote.log.delete.on.disable=true";

    @Test
    void theCopyKeepsWhatItsSourceDropsAndBecomesCompactedWithoutLoss(@TempDir Path store) {
        try (Site east = new Site(store);
                Site west = new Site(store)) {
            for (String topic : List.of("orders", "users")) {
                east.run(0, "topic create " + topic + " --partitions 1" + Site.TIERED);
                east.write(topic, "a", 40);
                east.awaitRemote(topic, 0, 20);
            }
            west.run(0, "mirror create dr --sync-interval 50ms --source kafka://" + east.cluster.bootstrapServers());
            west.awaitRemote("users", 0, 20);
            Site.eventually(() -> assertThat(west.read("users")).hasSize(40));
            east.run(0, "topic trim orders --before 5 --yes");
            Site.eventually(() -> assertThat(west.read("orders")).hasSize(35));

            for (String topic : List.of("orders", "users")) {
                east.run(0, "topic alter " + topic + OFF);
                Site.eventually(() -> assertThat(east.read(topic)).hasSizeLessThan(21));
                for (String label : List.of("b", "c")) {
                    east.write(topic, label, 1);
                    Site.eventually(
                            () -> assertThat(west.read(topic)).last().asString().contains(" " + label + "0"));
                }
            }
            assertThat(west.read("orders")).hasSize(37);

            east.run(0, "topic alter users --set cleanup.policy=compact --set max.message.bytes=777777 --yes");
            String advice = "mirror resync dr --topic users --yes";
            Site.eventually(
                    () -> assertThat(west.run("mirror describe dr").out()).contains(advice));
            assertThat(configs(west))
                    .containsEntry("max.message.bytes", "777777")
                    .containsEntry("retention.ms", "-1");
            west.run(0, advice);

            Site.eventually(() -> assertThat(west.read("users")).isEqualTo(east.read("users")));
            assertThat(configs(west)).containsEntry("cleanup.policy", "compact");
            assertThat(west.read("users.diverged.1")).hasSize(42);
            Site.eventually(() -> assertThat(west.run("mirror describe dr").out())
                    .isNotEmpty()
                    .doesNotContain(advice));
        }
    }

    private static Map<String, String> configs(Site site) {
        try (Admin admin = Admin.create(site.cluster.clientConfig())) {
            return admin.describeTopics(List.of("users")).get(0).getConfigsMap();
        }
    }
}
