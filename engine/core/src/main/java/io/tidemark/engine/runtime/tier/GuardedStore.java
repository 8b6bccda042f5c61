// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.tier;

import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierStore;
import java.util.ArrayList;
import java.util.List;

/** Lets a broker end its calls to the store. It interrupts no thread outside them, since that would close a log's file. */
final class GuardedStore implements TierStore {
    private final TierStore store;
    private final List<Thread> calling = new ArrayList<>();
    private boolean closed;

    @FunctionalInterface
    private interface Call<T> {
        T run() throws TierException;
    }

    GuardedStore(TierStore store) {
        this.store = store;
    }

    @Override
    public void put(String key, byte[] content) throws TierException {
        call(() -> {
            store.put(key, content);
            return key;
        });
    }

    @Override
    public void replace(String key, byte[] content) throws TierException {
        call(() -> {
            store.replace(key, content);
            return key;
        });
    }

    @Override
    public void deleteUnfinished() throws TierException {
        call(() -> {
            store.deleteUnfinished();
            return "";
        });
    }

    @Override
    public boolean mayHaveVersions(String prefix) throws TierException {
        return call(() -> store.mayHaveVersions(prefix));
    }

    @Override
    public boolean keepsVersions() {
        return store.keepsVersions();
    }

    @Override
    public byte[] get(String key) throws TierException {
        return call(() -> store.get(key));
    }

    @Override
    public byte[] get(String key, long position, int length) throws TierException {
        return call(() -> store.get(key, position, length));
    }

    @Override
    public void list(String prefix, KeyVisitor visitor) throws TierException {
        call(() -> {
            store.list(prefix, visitor);
            return prefix;
        });
    }

    @Override
    public void delete(String key) throws TierException {
        call(() -> {
            store.delete(key);
            return key;
        });
    }

    synchronized void close() {
        closed = true;
        calling.forEach(Thread::interrupt);
    }

    private <T> T call(Call<T> call) throws TierException {
        enter();
        try {
            return call.run();
        } catch (RuntimeException failed) {
            throw TierException.unavailable(failed.toString(), failed);
        } finally {
            leave();
        }
    }

    private synchronized void enter() throws TierException {
        if (closed) {
            throw TierException.unavailable("the broker is stopping", null);
        }
        calling.add(Thread.currentThread());
    }

    private synchronized void leave() {
        calling.remove(Thread.currentThread());
        boolean unused = Thread.interrupted();
    }
}
