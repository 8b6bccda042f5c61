// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.Restore;
import io.tidemark.backup.restore.RestoreTarget;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.v1.CommitOffsetsRequest;
import io.tidemark.v1.DeleteGroupRequest;
import io.tidemark.v1.GroupListing;
import io.tidemark.v1.GroupServiceGrpc;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Older Kafka clients commit under the empty group id by default. Mirrors and backups carry those offsets too. */
@Tag("full")
@Timeout(120)
class EmptyGroupIdTest {
    private static final String TOPIC = "orders";
    private static final LinkSite SOURCE = new LinkSite(1);

    private final LinkSite target = new LinkSite(1);

    @BeforeAll
    @Timeout(120)
    static void commitAsAKafkaClient() throws Exception {
        SOURCE.create(TOPIC, "one", "two");
        try (Admin kafka = Admin.create(Map.of("bootstrap.servers", SOURCE.cluster.bootstrapServers()))) {
            kafka.alterConsumerGroupOffsets("", Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(1)))
                    .all()
                    .get();
        }
    }

    @AfterEach
    void stopTarget() {
        target.close();
    }

    @AfterAll
    static void stopSource() {
        SOURCE.close();
    }

    @Test
    void aRestoreHasTheOffsetsAndTheGroupCanBeDeleted() throws Exception {
        MemoryStore store = new MemoryStore();
        try (Backup backup = Backup.create(SOURCE.cluster.clientConfig(), store, BackupOptions.defaults());
                RestoreTarget restored = RestoreTarget.connect(target.cluster.clientConfig())) {
            backup.runOnce();
            Restore.prepare(Repository.open(store, null), restored, RestoreOptions.defaults())
                    .run((phase, done, total) -> {});
        }

        assertThat(target.committed("", TOPIC)).isEqualTo(1);
        assertThat(target.groups.listGroups())
                .extracting(GroupListing::getGroupId)
                .containsExactly("");
        target.groups.deleteGroup("");
        assertThat(target.groups.listGroups()).isEmpty();
    }

    @Test
    void aChangeThatOmitsTheGroupIdIsStillRefused() {
        ManagedChannel channel = ManagedChannelBuilder.forTarget(SOURCE.cluster.bootstrapServers())
                .usePlaintext()
                .build();
        try {
            var groups = GroupServiceGrpc.newBlockingStub(channel);

            assertThatThrownBy(() -> groups.commitOffsets(CommitOffsetsRequest.getDefaultInstance()))
                    .hasMessageContaining("group_id must not be empty");
            assertThatThrownBy(() -> groups.deleteGroup(DeleteGroupRequest.getDefaultInstance()))
                    .hasMessageContaining("group_id must not be empty");
        } finally {
            channel.shutdownNow();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "kafka://"})
    void aMirrorHasTheOffsets(String scheme) {
        target.mirrors.create(SOURCE.spec(TOPIC)
                .clearGroups()
                .setSource(scheme + SOURCE.cluster.bootstrapServers())
                .build());

        target.awaitCommitted("", TOPIC, 1);
    }
}
