// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier.internal;

import io.tidemark.v1.HistoryPosition;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierRoot;
import org.jspecify.annotations.Nullable;

/**
 * The object {@code head} in a partition's prefix, which copies the content of its row for other clusters. A root alone proves nothing,
 * because it is written before its commit. Every call blocks.
 */
public record Head(TierStore store, String prefix) {
    public String key() {
        return prefix + "head";
    }

    /** Null before the first commit, and once all objects are deleted. */
    public @Nullable TierContent read() throws TierException {
        TierRoot head = readWithPosition();
        return head == null ? null : head.getContent();
    }

    @Nullable
    TierRoot readWithPosition() throws TierException {
        byte[] bytes = store.find(key());
        return bytes == null ? null : TierFormat.root(key(), bytes);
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

    public void publish(TierContent content) throws TierException {
        publish(content, null);
    }

    /**
     * A tier without records gets no new head, so that its prefix stays empty.
     *
     * @param position of an image that has the content's commit
     */
    public void publish(TierContent content, @Nullable HistoryPosition position) throws TierException {
        if (!content.getRootKey().isEmpty() || store.find(key()) != null) {
            TierRoot.Builder head = TierRoot.newBuilder().setContent(content);
            store.replace(key(), TierFormat.encode((position == null ? head : head.setPosition(position)).build()));
        }
    }
}
