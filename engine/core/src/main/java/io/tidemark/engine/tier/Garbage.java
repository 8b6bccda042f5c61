// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import io.tidemark.metadata.image.Tiers;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierExtent;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TierRoot;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a partition's objects. A commit adds only objects of its own version, so an object up to a row's version that the row's
 * root does not reach will never be listed again. That holds for a row of any age. Every call blocks.
 */
public record Garbage(TierStore store, TierTree tree, String tierId, Deletions deletions, RootOrigins origins) {

    /** Deletes what the row does not need. Nothing is deleted unless its root and pages can be read. */
    public void collect(TierRecord row) throws TierException {
        String unused = collect(row, row, List.of());
    }

    /** Also keeps what the current row needs, because the root of a lost commit lists objects of earlier versions. Returns why objects stay for another history; empty if none do. */
    public String collect(TierRecord row, TierRecord current, List<Retraction> retractions) throws TierException {
        String unchecked = laterCommit(current);
        if (!unchecked.isEmpty()) {
            return unchecked;
        }
        deletions.begin();
        KeySet reached = new KeySet();
        long startOffset = reach(row, reached);
        if (current.getVersion() != row.getVersion()) {
            reach(current, reached);
        }
        List<HeldRoot> held = heldRoots(row);
        for (HeldRoot root : held) {
            reach(root.rootKey(), 0, reached);
        }
        if (owns(row)) {
            Predicate<TierKey> isGarbage = key -> isReleased(key, row) && !reached.contains(key.toString());
            repairHead(current, retractions, isGarbage);
            delete(prefix(row), isGarbage);
        }
        deleteAdopted(row, held.isEmpty() ? startOffset : 0);
        deletions.end();
        return HeldRoot.describe(held, prefix(row));
    }

    private List<HeldRoot> heldRoots(TierRecord row) throws TierException {
        return HeldRoot.read(store, prefix(row));
    }

    /** Why a purged topic's objects may be the only copy of records that nobody has asked to delete; empty if they are not. */
    public String otherHistory(TierRecord row) throws TierException {
        String held = HeldRoot.describe(heldRoots(row), prefix(row));
        return held.isEmpty() ? laterCommit(row) : held;
    }

    /** A leader overwrites the head only after it has taken or held the roots that its row lacks. */
    private String laterCommit(TierRecord row) throws TierException {
        Head head = new Head(store, prefix(row));
        TierContent published;
        try {
            published = head.read();
        } catch (TierException failed) {
            if (failed.kind() != TierException.Kind.CORRUPT) {
                throw failed;
            }
            return "";
        }
        TierKey root = published == null ? null : TierKey.parse(published.getRootKey());
        if (published == null || root == null || !root.prefix().equals(head.prefix())) {
            return "";
        }
        // A trim or a change of the tiering needs no store, and can take the version of a lost commit.
        boolean isRows = published.getRootKey().equals(row.getContent().getRootKey());
        if (isReleased(root, row) && (isRows || origins.lostCommit(head, tree) == null)) {
            return "";
        }
        return "the store has offsets " + published.getStartOffset() + " to " + (published.getEndOffset() - 1)
                + " from commits that this cluster lacks, as after a start from old disks; read them with"
                + " 'tidemark tier mount', and remove the object " + head.key() + " only once they may be deleted";
    }

    /** A deposed leader's write can arrive late, and a closed row has no leader that writes its head. */
    private void repairHead(TierRecord current, List<Retraction> own, Predicate<TierKey> isGarbage)
            throws TierException {
        Head head = new Head(store, prefix(current));
        List<Retraction> retractions = own;
        try {
            TierRoot published = head.readAll();
            if (published == null) {
                return;
            }
            retractions = Head.merge(published.getRetractionsList(), own, current.getContent());
            TierKey root = TierKey.parse(published.getContent().getRootKey());
            if (root != null && root.prefix().equals(head.prefix()) && !isGarbage.test(root)) {
                if (!published.getRetractionsList().containsAll(retractions)) {
                    head.publish(
                            published.getContent(),
                            published.hasPosition() ? published.getPosition() : null,
                            retractions);
                }
                return;
            }
        } catch (TierException failed) {
            if (failed.kind() != TierException.Kind.CORRUPT) {
                throw failed;
            }
        }
        if (current.getContent().getRootKey().isEmpty()) {
            deletions.delete(store, head.key());
        } else {
            head.publish(current.getContent(), null, retractions);
        }
    }

    /** Adds the keys that a row's root lists, and returns the offset at which that root starts. */
    private long reach(TierRecord row, KeySet reached) throws TierException {
        return reach(row.getContent().getRootKey(), row.getContent().getStartOffset(), reached);
    }

    private long reach(String rootKey, long emptyAtOffset, KeySet reached) throws TierException {
        long startOffset = emptyAtOffset;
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
        deletions.begin();
        boolean found = deleteAdopted(row, Long.MAX_VALUE);
        if (owns(row)) {
            String head = new Head(store, prefix(row)).key();
            if (store.find(head) != null) {
                deletions.delete(store, head);
            }
            found |= delete(prefix(row), key -> true);
        }
        deletions.end();
        return found;
    }

    /** Why some of a row's garbage is not deleted, and what to do; empty if all of it is. */
    public String hold(TierRecord row) throws TierException {
        Owner owner = Owner.read(store, prefix(row));
        if (owner != null && !owner.tierId().equals(tierId)) {
            return "the object " + Owner.key(prefix(row)) + " gives the objects to the cluster with the tier id "
                    + owner.tierId()
                    + ", which restored the topic with --from-tier and may delete records that this cluster still"
                    + " serves; stop using this topic here, or remove that object if that cluster is gone";
        }
        String contested = contestedHold(row);
        if (!contested.isEmpty()) {
            return contested;
        }
        String unconfirmed = unconfirmedHold(row);
        return unconfirmed.isEmpty() || !hasAdoptedGarbage(row) ? "" : unconfirmed;
    }

    /** Why no adopted object is deleted, and what to do; empty if they are. */
    public String adoptedHold(TierRecord row) throws TierException {
        String contested = contestedHold(row);
        return contested.isEmpty() ? unconfirmedHold(row) : contested;
    }

    /** A cluster that reaches neither the store nor the restore looks stopped, and still needs its objects. */
    private String unconfirmedHold(TierRecord row) throws TierException {
        for (String prefix : row.getAdoptedPrefixesList()) {
            Owner owner = adopter(row, prefix);
            if (owner != null && owner.isUnconfirmed(store, prefix)) {
                return "the objects were taken over without --old-cluster-stopped, so their cluster may only be"
                        + " unreachable; once it is gone permanently and all its topics are restored, remove the object "
                        + Heartbeat.key(TierKey.tierId(prefix));
            }
        }
        return "";
    }

    private boolean hasAdoptedGarbage(TierRecord row) throws TierException {
        Predicate<TierKey> isGarbage = adoptedBelow(row, row.getContent().getStartOffset());
        boolean[] found = {false};
        for (String prefix : row.getAdoptedPrefixesList()) {
            forEach(prefix, isGarbage, name -> found[0] = true);
        }
        return found[0];
    }

    private static Predicate<TierKey> adoptedBelow(TierRecord row, long startOffset) {
        long endOffset = Math.min(startOffset, row.getAdoptedEndOffset());
        return key -> key.kind() == TierKey.Kind.DATA && key.endOffset() <= endOffset;
    }

    /** A cluster that returns may need the objects under every prefix, because it may have taken some over itself. */
    private String contestedHold(TierRecord row) throws TierException {
        for (String prefix : row.getAdoptedPrefixesList()) {
            Owner owner = adopter(row, prefix);
            String shared = Heartbeat.sharedKey(TierKey.tierId(prefix));
            if (owner != null && owner.isContested(store, prefix)) {
                return "the cluster whose objects were taken over has run again and may need them; once it is gone"
                        + " permanently, remove the object " + Heartbeat.key(TierKey.tierId(prefix));
            }
            if (owner != null && store.find(shared) != null) {
                return "a copy of the cluster whose objects were taken over may need them; remove the object " + shared
                        + " once no copy will run again";
            }
        }
        return "";
    }

    /** Null unless this cluster has taken the prefix over, and still owns it. */
    private @Nullable Owner adopter(TierRecord row, String prefix) throws TierException {
        Owner owner = row.getMounted() ? null : Owner.read(store, prefix);
        return owner != null && owner.tierId().equals(tierId) ? owner : null;
    }

    private String prefix(TierRecord row) {
        return TierKey.prefix(tierId, Tiers.key(row));
    }

    private boolean owns(TierRecord row) throws TierException {
        Owner owner = Owner.read(store, prefix(row));
        return owner == null || owner.tierId().equals(tierId);
    }

    /** The other cluster may hold later records than those that were adopted, so only adopted ones go. Returns whether any wait. */
    private boolean deleteAdopted(TierRecord row, long startOffset) throws TierException {
        if (!adoptedHold(row).isEmpty()) {
            return true;
        }
        for (String prefix : row.getAdoptedPrefixesList()) {
            if (adopter(row, prefix) != null) {
                delete(prefix, adoptedBelow(row, startOffset));
            }
        }
        return false;
    }

    private boolean delete(String prefix, Predicate<TierKey> isGarbage) throws TierException {
        boolean[] found = {false};
        forEach(prefix, isGarbage, name -> {
            found[0] = true;
            deletions.delete(store, name);
        });
        return found[0];
    }

    private void forEach(String prefix, Predicate<TierKey> filter, Consumer<String> action) throws TierException {
        store.list(prefix, name -> {
            TierKey key = TierKey.parse(name);
            if (key != null && key.prefix().equals(prefix) && filter.test(key)) {
                action.accept(name);
            }
        });
    }
}
