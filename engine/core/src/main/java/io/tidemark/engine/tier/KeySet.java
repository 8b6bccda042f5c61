// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import java.util.Arrays;

/** A set of one partition's keys, which keeps only their random parts: 8 bytes for an object of up to 16 MiB. */
final class KeySet {
    private long[] randoms = new long[64];
    private int size;
    private boolean isSorted = true;

    /** Ignores what is not a {@link TierKey}. */
    void add(String name) {
        TierKey key = TierKey.parse(name);
        if (key != null) {
            randoms = size < randoms.length ? randoms : Arrays.copyOf(randoms, 2 * size);
            randoms[size++] = key.random();
            isSorted = false;
        }
    }

    boolean contains(String name) {
        if (!isSorted) {
            Arrays.sort(randoms, 0, size);
            isSorted = true;
        }
        TierKey key = TierKey.parse(name);
        return key != null && Arrays.binarySearch(randoms, 0, size, key.random()) >= 0;
    }
}
