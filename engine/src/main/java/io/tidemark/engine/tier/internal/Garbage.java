// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier.internal;

import io.tidemark.metadata.image.internal.Tiers;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierExtent;
import io.tidemark.v1.TierRecord;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a partition's objects. A commit adds only objects of its own version, so an object up to a row's version that the row's
 * root does not reach will never be listed again. That holds for a row of any age. Every call blocks.
 */
public record Garbage(TierStore store, TierTree tree, String tierId) {
    /** Deletes what the row does not need. Nothing is deleted unless its root and pages can be read. */
    public void collect(TierRecord row) throws TierException {
        collect(row, row);
    }

    /** Also keeps what the current row needs, because the root of a lost commit lists objects of earlier versions. */
    public void collect(TierRecord row, TierRecord current) throws TierException {
        KeySet reached = new KeySet();
        long startOffset = reach(row, reached);
        if (current.getVersion() != row.getVersion()) {
            reach(current, reached);
        }
        deleteOwn(row, key -> isReleased(key, row) && !reached.contains(key.toString()));
        deleteAdopted(row, startOffset);
    }

    /** Adds the keys that a row's root lists, and returns the offset at which that root starts. */
    private long reach(TierRecord row, KeySet reached) throws TierException {
        String rootKey = row.getContent().getRootKey();
        long startOffset = row.getContent().getStartOffset();
        if (!rootKey.isEmpty()) {
            // Mounts and a recovered quorum read the root without the row, so all that it lists stays.
            TierContent content = tree.root(rootKey).getContent().toBuilder()
                    .setRootKey(rootKey)
                    .build();
            startOffset = content.getStartOffset();
            reached.add(rootKey);
            List<TierExtent> extents = tree.extents(content);
            extents.forEach(extent -> reached.add(extent.getKey()));
            tree.forEachObject(extents, startOffset, object -> {
                reached.add(object.getKey());
                return true;
            });
        }
        return startOffset;
    }

    /** A later version may be an upload in flight. */
    private static boolean isReleased(TierKey key, TierRecord row) {
        return key.version() <= row.getVersion();
    }

    /** Deletes every object of a purged topic's partition, and returns whether there was any or one has to wait. */
    public boolean purge(TierRecord row) throws TierException {
        boolean waits = deleteAdopted(row, Long.MAX_VALUE);
        return deleteOwn(row, key -> true) || waits;
    }

    /** Why some of a row's garbage is not deleted, and what to do; empty if all of it is. */
    public String hold(TierRecord row) throws TierException {
        String own = TierKey.prefix(tierId, Tiers.key(row));
        String owner = owner(store, own);
        if (owner != null && !owner.equals(tierId)) {
            return "the object " + own + TierKey.OWNER + " gives the objects to the cluster with the tier id " + owner
                    + ", which restored the topic with --from-tier and may delete records that this cluster still"
                    + " serves; stop using this topic here, or remove that object if that cluster is gone";
        }
        for (String prefix : row.getAdoptedPrefixesList()) {
            if (hasReturned(prefix)) {
                return "the cluster whose objects were taken over has run again and may need them; once it is gone"
                        + " permanently, remove the objects under " + Heartbeats.prefix(TierKey.tierId(prefix));
            }
        }
        return "";
    }

    /** A takeover removes the heartbeats of the cluster that it has found stopped. */
    private boolean hasReturned(String adoptedPrefix) throws TierException {
        return !Heartbeats.list(store, TierKey.tierId(adoptedPrefix)).isEmpty();
    }

    private boolean deleteOwn(TierRecord row, Predicate<TierKey> isGarbage) throws TierException {
        String prefix = TierKey.prefix(tierId, Tiers.key(row));
        String owner = owner(store, prefix);
        return (owner == null || owner.equals(tierId)) && delete(prefix, isGarbage);
    }

    /** The other cluster may hold later records than those that were adopted, so only adopted ones go. Returns whether any wait. */
    private boolean deleteAdopted(TierRecord row, long startOffset) throws TierException {
        long endOffset = Math.min(startOffset, row.getAdoptedEndOffset());
        boolean waits = false;
        for (String prefix : row.getAdoptedPrefixesList()) {
            if (row.getMounted() || !tierId.equals(owner(store, prefix))) {
                continue;
            }
            if (hasReturned(prefix)) {
                waits = true;
            } else {
                delete(prefix, key -> key.kind() == TierKey.Kind.DATA && key.endOffset() <= endOffset);
            }
        }
        return waits;
    }

    private boolean delete(String prefix, Predicate<TierKey> isGarbage) throws TierException {
        boolean[] found = {false};
        store.list(prefix, name -> {
            TierKey key = TierKey.parse(name);
            if (key != null && key.prefix().equals(prefix) && isGarbage.test(key)) {
                found[0] = true;
                store.delete(name);
            }
        });
        return found[0];
    }

    /** Who may delete under a prefix; null if that is still the tier that the prefix names. */
    public static @Nullable String owner(TierStore store, String prefix) throws TierException {
        try {
            return new String(store.get(prefix + TierKey.OWNER), StandardCharsets.UTF_8).strip();
        } catch (TierException failed) {
            if (failed.kind() != TierException.Kind.MISSING) {
                throw failed;
            }
            return null;
        }
    }
}
