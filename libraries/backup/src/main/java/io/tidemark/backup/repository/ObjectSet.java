// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.format.Layout;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/** A set of pack and index keys that takes about one bit for each. It ignores keys that Tidemark did not write. */
final class ObjectSet {
    private final Map<Long, BitSet> byEpoch = new HashMap<>();

    void add(String key) {
        Layout.ObjectId.parse(key).ifPresent(id -> byEpoch.computeIfAbsent(id.epoch(), epoch -> new BitSet())
                .set(id.sequence()));
    }

    boolean contains(String key) {
        return Layout.ObjectId.parse(key)
                .filter(id -> byEpoch.getOrDefault(id.epoch(), new BitSet()).get(id.sequence()))
                .isPresent();
    }
}
