// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier;

import io.tidemark.backup.store.ObjectStore;
import io.tidemark.tier.TierMetrics.RequestKind;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Counts a broker's requests where one call is one request, so each page of a listing and each check of the marker counts. */
record CountedStore(ObjectStore store, Consumer<RequestKind> counter) implements ObjectStore {
    @Override
    public String location() {
        return store.location();
    }

    @Override
    public boolean createIfAbsent(String key, byte[] content) {
        counter.accept(RequestKind.PUT);
        return store.createIfAbsent(key, content);
    }

    @Override
    public void replace(String key, byte[] content) {
        counter.accept(RequestKind.PUT);
        store.replace(key, content);
    }

    @Override
    public byte[] get(String key) {
        counter.accept(RequestKind.GET);
        return store.get(key);
    }

    @Override
    public byte[] get(String key, long offset, int length) {
        counter.accept(RequestKind.GET);
        return store.get(key, offset, length);
    }

    @Override
    public Page list(String prefix, @Nullable String token, int limit) {
        counter.accept(RequestKind.LIST);
        return store.list(prefix, token, limit);
    }

    @Override
    public Page listFolders(String prefix, @Nullable String token) {
        counter.accept(RequestKind.LIST);
        return store.listFolders(prefix, token);
    }

    @Override
    public void delete(String key) {
        counter.accept(RequestKind.DELETE);
        store.delete(key);
    }

    @Override
    public void onRetry(Consumer<String> listener) {
        store.onRetry(listener);
    }

    @Override
    public boolean refusesConditionalWrites() {
        return store.refusesConditionalWrites();
    }

    @Override
    public boolean keepsDeletedVersions() {
        return store.keepsDeletedVersions();
    }

    @Override
    public boolean keepsDeletedData() {
        return store.keepsDeletedData();
    }

    @Override
    public boolean mayHaveDeletedData(String prefix) {
        return store.mayHaveDeletedData(prefix);
    }

    @Override
    public void close() {
        store.close();
    }

    @Override
    public void deleteUnfinished() {
        store.deleteUnfinished();
    }
}
