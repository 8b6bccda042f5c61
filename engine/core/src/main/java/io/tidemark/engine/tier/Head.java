// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import io.tidemark.v1.HistoryPosition;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierRoot;
import io.tidemark.wire.RetractionParts;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The object {@code head} in a partition's prefix, which copies the content of its row and its retractions for other clusters. A root alone
 * proves nothing, because it is written before its commit. Every call blocks.
 */
public record Head(TierStore store, String prefix) {
    public String key() {
        return prefix + "head";
    }

    /** Null before the first commit, and once all objects are deleted. */
    public @Nullable TierContent read() throws TierException {
        TierRoot head = readAll();
        return head == null ? null : head.getContent();
    }

    /** As {@link #read}, with the position and the retractions. */
    public @Nullable TierRoot readAll() throws TierException {
        byte[] bytes = store.find(key());
        return bytes == null ? null : TierFormat.root(key(), bytes);
    }

    /** Those in the head; none if it is missing or corrupt. */
    public List<Retraction> retractions() throws TierException {
        try {
            TierRoot head = readAll();
            return head == null ? List.of() : head.getRetractionsList();
        } catch (TierException failed) {
            if (failed.kind() != TierException.Kind.CORRUPT) {
                throw failed;
            }
            return List.of();
        }
    }

    /**
     * What to publish: the cluster's parts, and those that only the head has until their records are deleted. A cluster that has
     * lost metadata therefore reveals nothing to its mounts.
     */
    public static List<Retraction> merge(List<Retraction> published, List<Retraction> own, TierContent content) {
        List<Retraction> kept = published.stream()
                .filter(part ->
                        part.getSpansList().stream().anyMatch(span -> span.getEndOffset() > content.getStartOffset()))
                .toList();
        return RetractionParts.merge(kept, own);
    }

    /** Whether the head names a commit after that version of the row. */
    public boolean isAbove(long version) throws TierException {
        TierContent published;
        try {
            published = read();
        } catch (TierException failed) {
            if (failed.kind() != TierException.Kind.CORRUPT) {
                throw failed;
            }
            return false;
        }
        TierKey root = published == null ? null : TierKey.parse(published.getRootKey());
        return root != null && root.prefix().equals(prefix) && root.version() > version;
    }

    /**
     * What suggests that the head is not that of the row; empty if nothing does. Its writer may have died after a commit, or have been
     * refused, and a deposed leader may have overwritten it.
     *
     * @param settledMs a root that was written later may still be waiting for its commit
     */
    public String doubt(long settledMs) throws TierException {
        TierContent read = read();
        TierContent published = read == null ? TierContent.getDefaultInstance() : read;
        if (!published.getRootKey().isEmpty() && store.find(published.getRootKey()) == null) {
            return TierException.missing(published.getRootKey()).getMessage();
        }
        TierKey named = TierKey.parse(published.getRootKey());
        long version = named != null && named.prefix().equals(prefix) ? named.version() : -1;
        for (TierKey key : new TierTree(store).roots(prefix)) {
            TierRoot root =
                    key.version() > version && key.endOffset() > published.getEndOffset() ? readable(key) : null;
            if (root != null && root.getWrittenMs() < settledMs && root.getExtentsCount() > 0) {
                long fromOffset =
                        Math.max(published.getEndOffset(), root.getContent().getStartOffset());
                return "offsets " + fromOffset + " to " + (key.endOffset() - 1) + " were uploaded, but the object "
                        + key() + " does not confirm them";
            }
        }
        return "";
    }

    private @Nullable TierRoot readable(TierKey root) throws TierException {
        try {
            return new TierTree(store).root(root.toString());
        } catch (TierException failed) {
            if (failed.kind() == TierException.Kind.UNAVAILABLE) {
                throw failed;
            }
            return null;
        }
    }

    /**
     * A tier without records gets no new head, so that its prefix stays empty.
     *
     * @param position of an image that has the content's commit
     */
    public void publish(TierContent content, @Nullable HistoryPosition position, List<Retraction> retractions)
            throws TierException {
        if (!content.getRootKey().isEmpty() || store.find(key()) != null) {
            TierRoot.Builder head = TierRoot.newBuilder().setContent(content).addAllRetractions(retractions);
            store.replace(key(), TierFormat.encode((position == null ? head : head.setPosition(position)).build()));
        }
    }
}
