// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier;

import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierStore;

/** Applies a broker's rate limits to its store, and counts bytes and failures. Thread-safe. */
final class MeteredStore implements TierStore {
    private final TierStore store;
    private final RateLimit uploads;
    private final RateLimit reads;
    private final TierMetrics metrics;

    private interface Request<T> {
        T send() throws TierException;
    }

    MeteredStore(TierStore store, RateLimit uploads, RateLimit reads, TierMetrics metrics) {
        this.store = store;
        this.uploads = uploads;
        this.reads = reads;
        this.metrics = metrics;
    }

    @Override
    public void put(String key, byte[] content) throws TierException {
        uploads.await(content.length);
        metrics.uploaded(observed(() -> {
            store.put(key, content);
            return content.length;
        }));
    }

    /** Behind throttled uploads, a heartbeat would be so late that the cluster passes for a stopped one. */
    @Override
    public void replace(String key, byte[] content) throws TierException {
        metrics.uploaded(observed(() -> {
            store.replace(key, content);
            return content.length;
        }));
    }

    @Override
    public void deleteUnfinished() throws TierException {
        store.deleteUnfinished();
    }

    @Override
    public boolean mayHaveVersions(String prefix) throws TierException {
        return store.mayHaveVersions(prefix);
    }

    @Override
    public boolean keepsVersions() {
        return store.keepsVersions();
    }

    /** Roots and owners are small, and uploads need them, so they do not wait behind consumers. */
    @Override
    public byte[] get(String key) throws TierException {
        return fetched(observed(() -> store.get(key)));
    }

    @Override
    public byte[] get(String key, long position, int length) throws TierException {
        reads.await(length);
        return fetched(observed(() -> store.get(key, position, length)));
    }

    @Override
    public void list(String prefix, KeyVisitor visitor) throws TierException {
        observed(() -> {
            store.list(prefix, visitor);
            return true;
        });
    }

    @Override
    public void delete(String key) throws TierException {
        observed(() -> {
            store.delete(key);
            return true;
        });
    }

    private byte[] fetched(byte[] bytes) {
        metrics.fetched(bytes.length);
        return bytes;
    }

    private <T> T observed(Request<T> request) throws TierException {
        try {
            T result = request.send();
            metrics.storeResponded(true);
            return result;
        } catch (TierException e) {
            metrics.storeResponded(e.kind() != TierException.Kind.UNAVAILABLE);
            throw e;
        }
    }
}
