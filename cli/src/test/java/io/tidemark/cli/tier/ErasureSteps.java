// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandRun;
import io.tidemark.client.Header;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.BackupStatus;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Steps of the tests that erase records of the topic {@code t}. */
final class ErasureSteps {
    static final String YES = " --reason ticket --yes";

    private ErasureSteps() {}

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static void write(Site site, String topic, String key, @Nullable String value, Header... headers) {
        try (Producer producer = Producer.create(site.cluster.clientConfig())) {
            producer.send(new ProducerRecord(
                            topic,
                            OptionalInt.of(0),
                            OptionalLong.empty(),
                            bytes(key),
                            value == null ? null : bytes(value),
                            List.of(headers)))
                    .join();
        }
    }

    static List<BackupStatus> statuses(Site site) {
        try (Admin admin = Admin.create(site.cluster.clientConfig())) {
            return admin.describeBackups().getStatusesList();
        }
    }

    /** It never compacts by itself. */
    static Site standby() {
        return new Site(null, EmbeddedCluster.builder().nodes(1), Duration.ofHours(1));
    }

    static void mirror(Site site, Site standby) {
        standby.run(0, "mirror create dr --topic t --source " + site.cluster.bootstrapServers());
        Site.eventually(() -> assertThat(standby.read("t")).isEqualTo(site.read("t")));
        Site.eventually(() -> assertThat(statuses(site)).anyMatch(BackupStatus::hasMirror));
    }

    static void compactTo(Site site, int records) {
        site.run(0, "topic alter t --set segment.ms=200 --set min.cleanable.dirty.ratio=0.01 --yes");
        Site.eventually(() -> assertThat(site.read("t")).hasSize(records));
    }

    /** Returns what {@code --repeat} takes. */
    static String erase(Site site, String selection) {
        CommandRun run = site.run("topic erase t " + selection + YES);
        assertThat(run.out()).as(run.err()).contains("as erasure");
        return run.out().replaceFirst("(?s).*(?:as erasure|--repeat) (\\w+(\\.\\w+)?).*", "$1");
    }

    /** The id without its check value. */
    static String listed(String id) {
        return id.replaceFirst("\\..*", "");
    }
}
