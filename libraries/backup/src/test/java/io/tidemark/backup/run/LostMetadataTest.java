// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.format.RepositoryConfig;
import io.tidemark.backup.model.ModelSource;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.v1.Acl;
import io.tidemark.v1.Quota;
import io.tidemark.v1.TopicLifetime;
import io.tidemark.v1.UserRecord;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cluster keeps its id, but was formatted again or has started from older data. It never had a consumer group. */
class LostMetadataTest {
    private static final BackupOptions OPTIONS =
            ModelSource.QUICK.withPassphrase("secret").withUsers(true).withQuotas(true);

    private final ObjectStore store = new MemoryStore();
    private final ModelSource source = new ModelSource("east");

    @BeforeEach
    void hasOneOfEach() {
        store.createIfAbsent(
                Layout.CONFIG, RepositoryConfig.create("east", "secret", 1).encode());
        source.define("orders", 1, Map.of()).fill(3);
        source.acls.add(Acl.newBuilder().setPrincipal("User:alice").build());
        source.users.add(UserRecord.newBuilder().setName("alice").build());
        source.quotas.add(Quota.newBuilder().setUser("alice").build());
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic", "ACL", "user", "quota"})
    void whatTheClusterHasLostIsNotRecordedAsDeleted(String kind) {
        backUpWithPosition();
        List<String> before = Stored.keys(store, "");
        switch (kind) {
            case "topic" -> source.delete("orders");
            case "ACL" -> source.acls.clear();
            case "user" -> source.users.clear();
            default -> source.quotas.clear();
        }
        source.beginTerm(0, true);

        Stored.assertFails(BackupException.Kind.WRONG_CLUSTER, kind, () -> source.backUp(store, OPTIONS));

        assertThat(Stored.keys(store, "")).isEqualTo(before);
    }

    @Test
    void aRunningBackupStopsToo() {
        backUpWithPosition();
        AtomicInteger updates = new AtomicInteger();
        BackupListener losesTheCluster = new BackupListener() {
            @Override
            public void onProgress(BackupProgress progress) {
                if (updates.incrementAndGet() == 1) {
                    source.delete("orders");
                    source.users.clear();
                    source.acls.clear();
                    source.beginTerm(0, true);
                }
            }
        };

        Stored.assertFails(
                BackupException.Kind.WRONG_CLUSTER,
                "orders",
                () -> source.backUp(store, OPTIONS.withListener(losesTheCluster)));
        assertIntact();
    }

    @Test
    void aNewClusterWhoseClockIsBehindDeletesNothing() {
        source.advance(1_000_000);
        backUpWithPosition();
        ModelSource reinstalled = new ModelSource("east");
        reinstalled.beginTerm(0, false);

        assertThatThrownBy(() -> reinstalled.backUp(store, OPTIONS)).hasMessageContaining("orders");
        assertIntact();
    }

    @Test
    void aRepositoryWithoutAPositionIsProtectedToo() {
        source.backUp(store, OPTIONS);
        ModelSource reinstalled = new ModelSource("east");
        reinstalled.advance(1_000_000);
        reinstalled.beginTerm(0, false);

        Stored.assertFails(BackupException.Kind.WRONG_CLUSTER, "orders", () -> reinstalled.backUp(store, OPTIONS));
        assertIntact();
    }

    @Test
    void aDeletionThatTheClusterRemembersIsRecorded() {
        backUpWithPosition();
        source.beginTerm(0, true);
        source.delete("orders");
        source.deletions.add(TopicLifetime.newBuilder()
                .setTopicId(TopicIds.bytes(orders().id()))
                .setDeletedMs(source.nowMs())
                .build());

        source.backUp(store, OPTIONS);

        assertThat(orders().isActive()).isFalse();
    }

    @Test
    void anOperatorCanGiveUpWhatWasLost() {
        backUpWithPosition();
        source.delete("orders");
        source.beginTerm(0, true);

        source.backUp(store, OPTIONS.withRollback(true));
        source.backUp(store, OPTIONS);

        assertThat(orders().isActive()).isFalse();
    }

    private void backUpWithPosition() {
        source.beginTerm(0, false);
        source.backUp(store, OPTIONS);
    }

    private TopicHistory orders() {
        return Repository.open(store, "secret").catalog().topics().get(0);
    }

    private void assertIntact() {
        Repository repository = Repository.open(store, "secret");
        assertThat(orders().isActive()).isTrue();
        assertThat(repository.acls().at(Long.MAX_VALUE).orElseThrow().acls()).hasSize(1);
        assertThat(repository.acls().usersAt(Long.MAX_VALUE).orElseThrow()).hasSize(1);
    }
}
