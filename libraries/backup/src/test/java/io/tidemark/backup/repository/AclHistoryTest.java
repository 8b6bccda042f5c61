// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.format.AclSnapshot;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.security.Acls;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclOperation;
import io.tidemark.v1.AclResourceType;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AclHistoryTest {
    private static final List<Acl> GRANTED = List.of(
            Acls.allow("User:é", AclOperation.ACL_OPERATION_READ, AclResourceType.ACL_RESOURCE_TYPE_TOPIC, "t"));

    private final ObjectStore store = new MemoryStore();
    private final Repository repository = Repository.openOrCreate(store, null, "east", true);

    AclHistoryTest() {
        repository.acls().save(5, List.of());
        repository.acls().save(10, GRANTED);
        repository.acls().save(15, GRANTED);
        repository.acls().save(20, List.of());
    }

    @Test
    void onlyChangesAreStored() {
        assertThat(repository.storage().numbers(Layout.ACLS)).containsExactly(10L, 20L);
        assertThat(at(9)).isEmpty();
        assertThat(at(19)).contains(GRANTED);
        assertThat(at(20)).contains(List.of());
    }

    @Test
    void aPruneKeepsTheSnapshotOfItsCutoff() {
        assertThat(repository.acls().prune(19)).isZero();
        assertThat(at(19)).contains(GRANTED);
        repository.acls().prune(99);
        assertThat(repository.storage().numbers(Layout.ACLS)).containsExactly(20L);
        assertThat(at(19)).isEmpty();
    }

    @Test
    void aCorruptSnapshotIsReportedAndSupersededEvenWithAnEarlierClock() {
        Stored.keys(store, "").stream()
                .filter(key -> key.endsWith("020"))
                .forEach(key -> store.replace(key, new byte[64]));
        assertThatThrownBy(() -> at(99)).hasMessageContaining("corrupt");
        assertThat(Stored.verify(store).problems()).anyMatch(problem -> problem.contains(Layout.acls(20)));
        assertThat(Repair.plan(store, null).problems()).anyMatch(problem -> problem.contains(Layout.acls(20)));

        repository.acls().save(1, List.of());
        assertThat(at(99)).contains(List.of());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLostSnapshotDoesNotBringBackRevokedAccessAndIsRepaired(boolean deleted) {
        store.delete(Layout.acls(20));
        if (!deleted) {
            store.createIfAbsent(Layout.acls(20), new byte[64]);
        }

        assertThat(at(99)).contains(List.of());
        assertThat(Stored.verify(store).problems()).singleElement().asString().contains(Layout.acls(20));
        assertThat(Repair.run(store, null)).matches(Repair::isComplete);
        assertThat(Stored.verify(store)).matches(Verification::isIntact);
    }

    private Optional<List<Acl>> at(long timeMs) {
        return repository.acls().at(timeMs).map(AclSnapshot::acls);
    }
}
