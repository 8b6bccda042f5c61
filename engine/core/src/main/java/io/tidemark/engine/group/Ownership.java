// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import io.tidemark.metadata.image.PartitionKey;
import java.util.Arrays;
import java.util.Collection;
import java.util.stream.Stream;

/**
 * Since which epoch a member has owned each of its partitions without interruption (KIP-1251). Immutable. It is not stored, so a
 * new coordinator assumes the member's previous epoch.
 */
final class Ownership {
    private final CurrentAssignment current;
    private final PartitionKey[] sorted;
    private final int[] sinceEpochs;

    private Ownership(CurrentAssignment current) {
        this.current = current;
        sorted = Stream.concat(current.assigned().stream(), current.revoking().stream())
                .sorted()
                .toArray(PartitionKey[]::new);
        sinceEpochs = new int[sorted.length];
    }

    /** For a member whose history is unknown. */
    static Ownership assumed(CurrentAssignment current) {
        Ownership ownership = new Ownership(current);
        Arrays.fill(
                ownership.sinceEpochs,
                current.previousMemberEpoch() > 0 ? current.previousMemberEpoch() : current.memberEpoch());
        return ownership;
    }

    Ownership then(CurrentAssignment next) {
        if (next.equals(current)) {
            return this;
        }
        Ownership ownership = new Ownership(next);
        Arrays.setAll(ownership.sinceEpochs, i -> {
            PartitionKey key = ownership.sorted[i];
            // The heartbeat that confirms a revocation can also assign the partition again.
            boolean wasReleased =
                    current.revoking().contains(key) && next.assigned().contains(key);
            return wasReleased ? next.memberEpoch() : Math.min(sinceEpoch(key), next.memberEpoch());
        });
        return ownership;
    }

    boolean coversSince(int epoch, Collection<PartitionKey> keys) {
        return keys.stream().allMatch(key -> sinceEpoch(key) <= epoch);
    }

    private int sinceEpoch(PartitionKey key) {
        int index = Arrays.binarySearch(sorted, key);
        return index < 0 ? Integer.MAX_VALUE : sinceEpochs[index];
    }
}
