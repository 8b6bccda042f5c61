// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

import io.tidemark.v1.PackedTransactionalIds;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the few packs that can hold an id, so that a request for an unknown id does not search them all. It is a hash table of
 * pack numbers with linear probing, and takes at most 12 bytes for each id. A deleted pack's entries stay until the next rebuild.
 */
final class PackIndex {
    private static final int SLOTS_MIN = 16;

    private Map<Long, PackedTransactionalIds> packs = Transactions.NONE.packs();
    /** A pack's number plus one; 0 in a free slot. */
    private int[] slots = new int[SLOTS_MIN];

    private long usedSlots;
    private long idCount;

    void rebuild(Map<Long, PackedTransactionalIds> all) {
        packs = all;
        idCount = all.values().stream().mapToLong(PackIndex::countOf).sum();
        slots = new int[Math.toIntExact(SLOTS_MIN + 2 * idCount)];
        usedSlots = 0;
        all.forEach(this::insert);
    }

    /** {@code all} is immutable, and differs from the last packs only in the one with this number. */
    void follow(Map<Long, PackedTransactionalIds> all, long number) {
        PackedTransactionalIds pack = all.get(number);
        idCount += countOf(pack) - countOf(packs.get(number));
        packs = all;
        if (4 * (usedSlots + countOf(pack)) > 3L * slots.length || SLOTS_MIN + 3 * idCount < slots.length) {
            rebuild(all);
        } else if (pack != null) {
            insert(number, pack);
        }
    }

    /** Every pack that holds the id, and possibly others, in order of their numbers. */
    List<PackedTransactionalIds> candidates(String id) {
        if (idCount == 0) {
            return List.of();
        }
        SortedSet<Long> numbers = new TreeSet<>();
        for (int slot = home(PackedIds.fingerprint(id)); slots[slot] != 0; slot = next(slot)) {
            numbers.add(slots[slot] - 1L);
        }
        return numbers.stream().map(packs::get).filter(Objects::nonNull).toList();
    }

    private void insert(long number, PackedTransactionalIds pack) {
        int entry = Math.toIntExact(number + 1);
        for (int index = 0; index < pack.getFingerprintsCount(); index++) {
            int slot = home(pack.getFingerprints(index));
            while (slots[slot] != 0 && slots[slot] != entry) {
                slot = next(slot);
            }
            usedSlots += slots[slot] == 0 ? 1 : 0;
            slots[slot] = entry;
        }
    }

    private int home(long fingerprint) {
        return Math.floorMod(fingerprint, slots.length);
    }

    private int next(int slot) {
        return (slot + 1) % slots.length;
    }

    private static long countOf(@Nullable PackedTransactionalIds pack) {
        return pack == null ? 0 : pack.getFingerprintsCount();
    }
}
