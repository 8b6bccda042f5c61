// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier;

import io.tidemark.client.admin.TierClient;
import io.tidemark.engine.tier.Head;
import io.tidemark.engine.tier.Heartbeat;
import io.tidemark.engine.tier.IndexCache;
import io.tidemark.engine.tier.Owner;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierKey;
import io.tidemark.engine.tier.TierTree;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.AdoptTier;
import io.tidemark.v1.AdoptedPartition;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TakeOverTierRequest;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierOffer;
import io.tidemark.v1.TierRange;
import io.tidemark.wire.RetractionParts;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds what the store has of a lost topic and, for a request that names a new topic, makes this cluster the owner of those objects.
 * Objects have one owner, because it deletes them. A partition whose objects cannot be used gets a reason, and its restore then
 * copies the records from the backup.
 */
final class Takeover {
    /** The newest roots may belong to uploads that were never committed, and whose objects are gone. */
    private static final int ROOTS_TRIED_MAX = 3;

    private static final int PREFIXES_MAX = 16;

    /** Beyond a heartbeat's interval, a root may be this much later: the clocks of brokers differ, and one may die first. */
    private static final long UNWATCHED_MAX_MS = 60_000;

    private final MarkedStore store;
    private final ClusterImage image;
    private final TakeOverTierRequest request;
    private final OtherClusters others;
    private final Map<String, Optional<Heartbeat>> heartbeats = new HashMap<>();
    private final TierTree tree;
    private final AdoptTier.Builder adoption = AdoptTier.newBuilder();
    private List<Retraction> retractions = List.of();

    Takeover(MarkedStore store, ClusterImage image, TakeOverTierRequest request, OtherClusters others) {
        this.store = store;
        this.image = image;
        this.request = request;
        this.others = others;
        this.tree = new TierTree(store, new IndexCache(1 << 20));
        adoption.setTopicId(request.getTopicId());
    }

    /** One for each range. It fails only if the store is unavailable. */
    List<TierOffer> offers() throws TierException, InterruptedException {
        List<String> tierIds = store.tierIds();
        List<TierOffer> offers = new ArrayList<>();
        for (TierRange range : request.getRangesList()) {
            offers.add(offer(tierIds, range));
        }
        if (!retractions.isEmpty()) {
            offers.set(
                    0, offers.get(0).toBuilder().addAllRetractions(retractions).build());
        }
        return offers;
    }

    /** The command for the ranges that {@link #offers} found without an obstacle. */
    AdoptTier adoption() {
        return adoption.build();
    }

    private TierOffer offer(List<String> tierIds, TierRange range) throws TierException, InterruptedException {
        PartitionKey source = new PartitionKey(Uuids.of(request.getSourceTopicId()), range.getPartition());
        for (String tierId : tierIds) {
            List<TierKey> roots = tree.roots(TierKey.prefix(tierId, source));
            if (!roots.isEmpty()) {
                retractions = RetractionParts.merge(
                        retractions, new Head(store, TierKey.prefix(tierId, source)).retractions());
                return offer(tierId, roots.subList(0, Math.min(roots.size(), ROOTS_TRIED_MAX)), range);
            }
        }
        return obstacle("the store has no objects of it");
    }

    private TierOffer offer(String sourceTierId, List<TierKey> roots, TierRange range)
            throws TierException, InterruptedException {
        String first = "";
        for (TierKey root : roots) {
            try {
                return offer(sourceTierId, root, range);
            } catch (TierException e) {
                if (e.kind() == TierException.Kind.UNAVAILABLE) {
                    throw e;
                }
                first = first.isEmpty() ? e.getMessage() : first;
            }
        }
        return obstacle(first);
    }

    private TierOffer offer(String sourceTierId, TierKey root, TierRange wanted)
            throws TierException, InterruptedException {
        TierContent all = tree.content(root.toString(), Long.MAX_VALUE);
        if (all.getStartOffset() > wanted.getStartOffset()
                && (!wanted.getAllowLaterStart() || all.getStartOffset() >= wanted.getEndOffset())) {
            return obstacle("the store has deleted its records below offset " + all.getStartOffset());
        }
        TierRange range = wanted.toBuilder()
                .setStartOffset(Math.max(wanted.getStartOffset(), all.getStartOffset()))
                .build();
        Selection selection = new Selection(tree, all, range);
        ByteBuffer last = selection.lastVisibleBatch();
        if (last == null || (adopts() && selection.endOffset() != range.getEndOffset())) {
            return obstacle(
                    adopts()
                            ? "its objects have changed"
                            : "the store has no records of it from before the restored time");
        }
        SortedSet<String> prefixes = new TreeSet<>(selection.prefixes());
        prefixes.add(root.prefix());
        if (prefixes.size() > PREFIXES_MAX) {
            return obstacle("its objects come from more than " + PREFIXES_MAX + " clusters");
        }
        for (String prefix : prefixes) {
            String user = otherUser(prefix, sourceTierId);
            if (user != null) {
                return obstacle("its objects belong to " + user);
            }
        }
        String doubt = whyItMayRun(root, prefixes);
        if (doubt != null) {
            return obstacle(doubt);
        }
        // A former owner that was only silent stops deleting now, so the objects are counted afterwards.
        for (String prefix : adopts() ? prefixes : Set.<String>of()) {
            claim(prefix, sourceTierId);
        }
        selection.requirePresent(store);
        TierContent content = Tiers.from(tree.content(root.toString(), selection.endOffset()), range.getStartOffset());
        long sizeBytes = tree.sizeBytes(tree.extents(content), content.getStartOffset());
        adoption.addPartitions(AdoptedPartition.newBuilder()
                .setPartition(range.getPartition())
                .setContent(content.toBuilder().setSizeBytes(sizeBytes))
                .addAllPrefixes(prefixes));
        return TierOffer.newBuilder()
                .setStartOffset(range.getStartOffset())
                .setStoredBytes(all.getSizeBytes())
                .setExpiry(tree.root(root.toString()).getExpiry())
                .setKeepsObjects(!request.getOldClusterStopped())
                .setEndOffset(selection.endOffset())
                .setSizeBytes(sizeBytes)
                .setLastBatchOffset(RecordBatch.baseOffset(last))
                .setLastBatchSha256(TierClient.digest(last))
                .build();
    }

    /** Silence counts only from a cluster whose heartbeats worked as long as its uploads did. */
    private @Nullable String whyItMayRun(TierKey root, Set<String> prefixes)
            throws TierException, InterruptedException {
        for (String prefix : prefixes) {
            Optional<Heartbeat> last = heartbeat(prefix);
            if (last.isPresent() && others.isRunning(store, TierKey.tierId(prefix), last.get())) {
                return "the cluster with the tier id " + TierKey.tierId(prefix) + " still runs and needs its objects";
            }
        }
        long uploadedMs = tree.root(root.toString()).getWrittenMs();
        boolean wasWatched = heartbeat(root.prefix())
                .filter(last -> uploadedMs <= last.writtenMs() + last.intervalMs() + UNWATCHED_MAX_MS)
                .isPresent();
        return wasWatched
                ? null
                : "the object " + Heartbeat.key(TierKey.tierId(root.prefix()))
                        + " is missing or older than the last upload, so nothing shows that its cluster has stopped";
    }

    /** That of the cluster that wrote a prefix, as this request first found it. */
    private Optional<Heartbeat> heartbeat(String prefix) throws TierException {
        String tierId = TierKey.tierId(prefix);
        Optional<Heartbeat> last = heartbeats.get(tierId);
        if (last == null) {
            last = Optional.ofNullable(Heartbeat.read(store, tierId));
            heartbeats.put(tierId, last);
        }
        return last;
    }

    private boolean adopts() {
        return !request.getTopicId().isEmpty();
    }

    /** Who, apart from the lost topic, may still need the objects under a prefix. */
    private @Nullable String otherUser(String prefix, String sourceTierId) throws TierException {
        if (prefix.startsWith(store.tierId() + "/")) {
            return "this cluster";
        }
        boolean isAdopted = image.rows(Tiers.TABLE).values().stream()
                .anyMatch(row -> !row.getMounted()
                        && !row.getTopicId().equals(request.getTopicId())
                        && row.getAdoptedPrefixesList().contains(prefix));
        if (isAdopted) {
            return "an earlier restore in this cluster";
        }
        Owner owner = Owner.read(store, prefix);
        return owner == null
                        || owner.tierId().equals(store.tierId())
                        || owner.tierId().equals(sourceTierId)
                ? null
                : "an earlier restore in the cluster with the tier id " + owner.tierId();
    }

    /** Of two clusters that claim an unowned prefix at once, only one creates the object. */
    private void claim(String prefix, String sourceTierId) throws TierException {
        Owner before = Owner.read(store, prefix);
        String last = before != null
                ? before.lastHeartbeat()
                : Owner.lastHeartbeat(
                        heartbeat(prefix).map(Heartbeat::toString).orElse(""), request.getOldClusterStopped());
        byte[] owner = new Owner(store.tierId(), last).toString().getBytes(StandardCharsets.UTF_8);
        if (before != null && before.tierId().equals(sourceTierId)) {
            store.replace(Owner.key(prefix), owner);
        } else {
            store.put(Owner.key(prefix), owner);
        }
    }

    private static TierOffer obstacle(String reason) {
        return TierOffer.newBuilder().setObstacle(reason).build();
    }
}
