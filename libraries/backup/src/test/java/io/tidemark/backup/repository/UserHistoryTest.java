// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import static io.tidemark.v1.ScramMechanism.SCRAM_MECHANISM_SHA_256;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.format.Layout;
import io.tidemark.backup.format.RepositoryConfig;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.security.ScramVerifiers;
import io.tidemark.v1.Quota;
import io.tidemark.v1.UserRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

class UserHistoryTest {
    private static final List<UserRecord> USERS = List.of(UserRecord.newBuilder()
            .setName("alice")
            .addVerifiers(ScramVerifiers.fromSaltedPassword(SCRAM_MECHANISM_SHA_256, new byte[1], new byte[1], 4_096))
            .build());
    private static final List<Quota> QUOTAS = List.of(Quota.newBuilder()
            .setClientId("")
            .setAllUsers(true)
            .setRequestPercentage(0.5)
            .build());

    private final ObjectStore store = new MemoryStore();

    @Test
    void aRunWithoutUsersEndsTheirSnapshotSoThatNoOldPasswordPassesForTheLatest() {
        store.createIfAbsent(
                Layout.CONFIG, RepositoryConfig.create("east", "secret", 1_000).encode());
        AclHistory history =
                Repository.openOrCreate(store, "secret", "east", true).acls();
        history.saveUsers(5, null, null);
        assertThat(history.usersSeenMs(99)).isEmpty();
        history.saveUsers(10, USERS, QUOTAS);
        history.saveUsers(15, USERS, QUOTAS);
        history.saveUsers(20, null, null);

        assertThat(history.usersSeenMs(19)).contains(10L);
        assertThat(history.usersAt(19)).contains(USERS);
        assertThat(history.usersAt(99)).isEmpty();
        history.prune(99);
        assertThat(history.usersAt(19)).isEmpty();
    }

    @Test
    void aPlainRepositoryTakesQuotasButNoUsersAndRepairsALostCopy() {
        AclHistory history = Repository.openOrCreate(store, null, "east", true).acls();
        assertThatThrownBy(() -> history.saveUsers(10, USERS, QUOTAS)).hasMessageContaining("not encrypted");
        history.saveUsers(10, null, QUOTAS);
        String key = Stored.keys(store, UserSnapshot.PREFIX).get(0);
        store.delete(key);

        assertThat(history.quotasAt(10)).contains(QUOTAS);
        assertThat(Stored.verify(store).problems()).singleElement().asString().contains(key);
        assertThat(Repair.run(store, null)).matches(Repair::isComplete);
        assertThat(Stored.verify(store)).matches(Verification::isIntact);
    }
}
