// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.model;

import io.tidemark.backup.store.ObjectStore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Runs a hook before each call and after each change. It receives text such as "create commits/..." or "done". */
public record HookedStore(ObjectStore store, Consumer<String> hook, UnaryOperator<Entry> listed)
        implements ObjectStore {
    public HookedStore(ObjectStore store, Consumer<String> hook) {
        this(store, hook, UnaryOperator.identity());
    }

    /** Runs an action at the given step only, counting from 0. The counter is negative afterwards if it ran. */
    public static HookedStore atStep(ObjectStore store, AtomicInteger step, Runnable action) {
        return new HookedStore(store, call -> {
            if (step.getAndDecrement() == 0) {
                action.run();
            }
        });
    }

    @Override
    public String location() {
        return store.location();
    }

    @Override
    public boolean createIfAbsent(String key, byte[] content) {
        hook.accept("create " + key);
        boolean created = store.createIfAbsent(key, content);
        hook.accept("done");
        return created;
    }

    @Override
    public byte[] get(String key) {
        hook.accept("get " + key);
        return store.get(key);
    }

    @Override
    public byte[] get(String key, long offset, int length) {
        hook.accept("get " + key);
        return store.get(key, offset, length);
    }

    @Override
    public Page list(String prefix, @Nullable String token, int limit) {
        hook.accept("list " + prefix);
        Page page = store.list(prefix, token, limit);
        return new Page(page.entries().stream().map(listed).toList(), page.nextToken());
    }

    @Override
    public void delete(String key) {
        hook.accept("delete " + key);
        store.delete(key);
        hook.accept("done");
    }
}
