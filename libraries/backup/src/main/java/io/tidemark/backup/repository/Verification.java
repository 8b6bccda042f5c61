// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.store.ObjectStore;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of reading every byte of a repository.
 *
 * @param records intact records, including those of earlier timelines
 * @param problems one message for each of the first 1,000 missing or corrupt objects
 * @param losses the first 10,000 offset ranges that can no longer be read
 * @param unreadPacks outside the sample, so that only their existence and size were checked
 */
public record Verification(
        long objects,
        long bytes,
        long records,
        long badObjects,
        List<String> problems,
        List<Loss> losses,
        long unreadPacks) {

    /** Offsets {@code [startOffset, endOffset)} of a partition. */
    public record Loss(String topic, int partition, int timeline, long startOffset, long endOffset) {}

    /** Receives the offsets checked so far, their total, and the bytes read. */
    public interface Progress {
        void onProgress(long done, long total, long bytes);
    }

    /** Verifies a repository without changing it. Only an unreadable config or an unavailable store throws. */
    public static Verification run(ObjectStore store, @Nullable String passphrase, Progress progress) {
        return sample(store, passphrase, 1, progress);
    }

    /** Like {@link #run}, but reads each pack only with a probability from 0 to 1. */
    public static Verification sample(ObjectStore store, @Nullable String passphrase, double share, Progress progress) {
        if (!(share >= 0 && share <= 1)) {
            throw new IllegalArgumentException("the share of packs to read must be from 0 to 1");
        }
        Storage storage = Storage.open(store, passphrase);
        return new Verifier(storage, new Journal(storage).load(Long.MAX_VALUE), share, progress).run();
    }

    public boolean isIntact() {
        return badObjects == 0 && losses.isEmpty();
    }
}
