// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.store.CreateProbe;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.ObjectStore.Page;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A store whose calls outlast outages. Every operation of a store is safe to repeat.
 *
 * @param requireRole fails if another backup has taken over, after which a pack could bring back erased records
 */
record RetryingStore(ObjectStore store, Outages outages, Runnable requireRole) implements ObjectStore {
    @Override
    public String location() {
        return store.location();
    }

    @Override
    public boolean createIfAbsent(String key, byte[] content) {
        AtomicBoolean repeated = new AtomicBoolean();
        boolean needsConfig = !key.equals(Layout.CONFIG) && !key.startsWith(CreateProbe.PREFIX);
        return outages.outlast(() -> {
            boolean isRepeated = repeated.getAndSet(true);
            // A failing volume is often unmounted next, and the write must not go to its mount point.
            if (isRepeated && needsConfig && store.find(Layout.CONFIG).isEmpty()) {
                throw new BackupException(
                        BackupException.Kind.CORRUPT,
                        "The repository " + location()
                                + " was unmounted or emptied during an outage. Put it back, then start the backup again.");
            }
            if (isRepeated && key.startsWith(Layout.PACKS)) {
                requireRole.run();
            }
            return store.createIfAbsent(key, content);
        });
    }

    @Override
    public byte[] get(String key) {
        return outages.outlast(() -> store.get(key));
    }

    @Override
    public byte[] get(String key, long offset, int length) {
        return outages.outlast(() -> store.get(key, offset, length));
    }

    @Override
    public Page list(String prefix, @Nullable String token, int limit) {
        return outages.outlast(() -> store.list(prefix, token, limit));
    }

    @Override
    public void delete(String key) {
        outages.outlastDeletion(() -> {
            store.delete(key);
            return key;
        });
    }

    @Override
    public boolean refusesConditionalWrites() {
        return store.refusesConditionalWrites();
    }

    @Override
    public void deleteUnfinished() {
        store.deleteUnfinished();
    }
}
