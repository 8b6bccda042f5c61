// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier;

import io.tidemark.backup.store.ObjectKeys;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierStore;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An object store that holds the marker of one tier. A volume that is not mounted looks like an empty store and accepts writes, so
 * an upload, a listing and a missing object count only while the marker is there. Thread-safe.
 */
public final class MarkedStore implements TierStore {
    /** Each tier in a location has one object under this prefix, named by its id. */
    static final String MARKERS = "tiers/";

    private final ObjectStore objects;
    private final Supplier<String> tierId;
    private volatile boolean isInDoubt;

    public MarkedStore(ObjectStore objects, String tierId) {
        this(objects, () -> tierId);
    }

    /** For a broker, whose store stops counting as soon as the cluster takes a new tier id in another. */
    MarkedStore(ObjectStore objects, Supplier<String> tierId) {
        this.objects = objects;
        this.tierId = tierId;
    }

    /** Fails unless this is the store in which the tier was set up. */
    public void requireMarker() throws TierException {
        isInDoubt = true;
        String marker = MARKERS + tierId();
        try {
            if (objects.find(marker).isEmpty()) {
                throw TierException.unavailable(
                        objects.location() + " lacks the object " + marker
                                + ", so it is not this cluster's store."
                                + " Check that it is mounted, and that every broker has the same remote.log.storage.url."
                                + " To give the cluster a new store, run 'tidemark tier init'.",
                        null);
            }
        } catch (StoreException e) {
            throw unavailable(e);
        }
        isInDoubt = false;
    }

    @Override
    public void put(String key, byte[] content) throws TierException {
        if (isInDoubt) {
            requireMarker();
        }
        try {
            if (!objects.createIfAbsent(key, content)) {
                throw TierException.unavailable("the object " + key + " exists with other content", null);
            }
        } catch (StoreException e) {
            throw unavailable(e);
        }
        requireMarker();
    }

    @Override
    public void replace(String key, byte[] content) throws TierException {
        if (isInDoubt) {
            requireMarker();
        }
        try {
            objects.replace(key, content);
        } catch (StoreException e) {
            throw unavailable(e);
        }
        requireMarker();
    }

    @Override
    public boolean mayHaveVersions(String prefix) throws TierException {
        try {
            return objects.mayHaveDeletedData(prefix);
        } catch (StoreException e) {
            throw unavailable(e);
        }
    }

    @Override
    public boolean keepsVersions() {
        return objects.keepsDeletedData();
    }

    /** A store shows that it keeps versions only when an object is deleted. */
    void probeVersions(int nodeId) throws TierException {
        String probe = tierId() + "/probe-" + nodeId;
        replace(probe, new byte[1]);
        delete(probe);
    }

    @Override
    public byte[] get(String key) throws TierException {
        return read(key, () -> objects.get(key));
    }

    @Override
    public byte[] get(String key, long position, int length) throws TierException {
        return read(key, () -> objects.get(key, position, length));
    }

    private byte[] read(String key, Supplier<byte[]> request) throws TierException {
        try {
            return request.get();
        } catch (IllegalArgumentException e) {
            throw TierException.corrupt(key, String.valueOf(e.getMessage()));
        } catch (StoreException e) {
            if (e.kind() == StoreException.Kind.OUT_OF_RANGE) {
                throw TierException.corrupt(key, "it does not have the size that its index gives");
            }
            if (e.kind() != StoreException.Kind.NOT_FOUND) {
                throw unavailable(e);
            }
            requireMarker();
            throw TierException.missing(key);
        }
    }

    @Override
    public void list(String prefix, KeyVisitor visitor) throws TierException {
        visit(token -> objects.list(prefix, token, ObjectStore.PAGE_MAX), key -> {
            if (ObjectKeys.isValid(key)) {
                visitor.accept(key);
            }
        });
    }

    /** Visits the names of the folders directly below a prefix. One may be empty, or be visited again. */
    void listFolders(String prefix, KeyVisitor visitor) throws TierException {
        visit(
                token -> objects.listFolders(prefix, token),
                folder -> visitor.accept(folder.substring(prefix.length(), folder.length() - 1)));
    }

    private void visit(Function<@Nullable String, ObjectStore.Page> pages, KeyVisitor visitor) throws TierException {
        String token = null;
        do {
            ObjectStore.Page page;
            try {
                page = pages.apply(token);
            } catch (StoreException e) {
                throw unavailable(e);
            }
            token = page.nextToken();
            if (token == null) {
                requireMarker();
            }
            for (ObjectStore.Entry entry : page.entries()) {
                visitor.accept(entry.key());
            }
        } while (token != null);
    }

    @Override
    public void delete(String key) throws TierException {
        try {
            objects.delete(key);
        } catch (StoreException e) {
            throw unavailable(e);
        }
    }

    @Override
    public void deleteUnfinished() throws TierException {
        try {
            objects.deleteUnfinished();
        } catch (StoreException e) {
            throw unavailable(e);
        }
    }

    /** How much later one object was written than another, by the store's own clock and to a second; 0 if it lists only one. */
    long msBetween(String earlierKey, String laterKey) throws TierException {
        OptionalLong earlier = modifiedMs(earlierKey);
        OptionalLong later = modifiedMs(laterKey);
        return earlier.isEmpty() || later.isEmpty() ? 0 : Math.max(0, later.getAsLong() - earlier.getAsLong());
    }

    private OptionalLong modifiedMs(String key) throws TierException {
        try {
            return objects.list(key, null, ObjectStore.PAGE_MAX).entries().stream()
                    .filter(entry -> entry.key().equals(key))
                    .mapToLong(ObjectStore.Entry::modifiedMs)
                    .findFirst();
        } catch (StoreException e) {
            throw unavailable(e);
        }
    }

    /** The ids of all tiers in this location. */
    List<String> tierIds() throws TierException {
        List<String> ids = new ArrayList<>();
        list(MARKERS, key -> ids.add(key.substring(MARKERS.length())));
        return ids;
    }

    String tierId() {
        return tierId.get();
    }

    static TierException unavailable(RuntimeException failure) {
        return TierException.unavailable(String.valueOf(failure.getMessage()), failure);
    }
}
