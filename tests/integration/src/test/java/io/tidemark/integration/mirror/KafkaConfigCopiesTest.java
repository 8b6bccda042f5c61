// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.Restore;
import io.tidemark.backup.restore.RestoreTarget;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.store.MemoryStore;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Mirrors and backups carry the configs that only Kafka's API can set. */
@Timeout(120)
@Tag("ci")
class KafkaConfigCopiesTest {
    private static final Map<String, String> CONFIGS = Map.of(
            "cleanup.policy", "", "max.message.bytes", "20971520", "compression.type", "zstd", "flush.ms", "1000");

    @Test
    void aRestoreAndAMirrorHaveTheConfigsOfTheirSource() throws Exception {
        try (LinkSite source = new LinkSite(1);
                LinkSite target = new LinkSite(1);
                Admin kafka = Admin.create(Map.of("bootstrap.servers", source.cluster.bootstrapServers()))) {
            source.admin.alterConfigs("", Map.of("durability", "replicated"), List.of());
            kafka.createTopics(List.of(new NewTopic("orders", 1, (short) 1).configs(CONFIGS)))
                    .all()
                    .get();
            var flush = new AlterConfigOp(new ConfigEntry("flush.messages", "1"), AlterConfigOp.OpType.SET);
            kafka.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "orders"), List.of(flush)))
                    .all()
                    .get();
            source.write("orders", "one");

            MemoryStore store = new MemoryStore();
            try (Backup backup = Backup.create(source.cluster.clientConfig(), store, BackupOptions.defaults());
                    RestoreTarget restored = RestoreTarget.connect(target.cluster.clientConfig())) {
                backup.runOnce();
                Restore.prepare(Repository.open(store, null), restored, RestoreOptions.defaults())
                        .run((phase, done, total) -> {});
            }
            assertHasTheConfigs(target);

            target.admin.deleteTopic("orders");
            target.mirrors.create(source.spec("orders").build());
            assertHasTheConfigs(target);

            source.admin.alterConfigs("orders", Map.of(), List.of("compression.type", "flush.messages"));
            LinkSite.eventually(() -> assertThat(target.topic("orders").getConfigsMap())
                    .doesNotContainKeys("compression.type", "flush.messages")
                    .containsEntry("durability", "replicated"));
        }
    }

    private static void assertHasTheConfigs(LinkSite site) {
        site.awaitRecordsAndGaps("orders", "one");
        assertThat(site.topic("orders").getConfigsMap())
                .containsAllEntriesOf(CONFIGS)
                .containsEntry("flush.messages", "1");
    }
}
