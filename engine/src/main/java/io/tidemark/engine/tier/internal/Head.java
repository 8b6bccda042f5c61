// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier.internal;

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
        byte[] bytes = store.find(key());
        return bytes == null ? null : TierFormat.root(key(), bytes).getContent();
    }

    /** A tier without records gets no new head, so that its prefix stays empty. */
    public void publish(TierContent content) throws TierException {
        if (!content.getRootKey().isEmpty() || store.find(key()) != null) {
            store.replace(
                    key(),
                    TierFormat.encode(TierRoot.newBuilder().setContent(content).build()));
        }
    }
}
