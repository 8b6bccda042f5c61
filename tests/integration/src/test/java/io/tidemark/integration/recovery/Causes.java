// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * The events of a history that excuse a difference from the model. Each belongs to a lineage, which is one created topic and all its
 * copies, and a rollback to one partition of it.
 */
final class Causes {
    record Partition(UUID lineage, int number) {}

    private final Map<UUID, UUID> lineages = new HashMap<>();

    /** For the topics that the model never saw, the lineages that have had their name. */
    private final Map<String, Set<UUID>> named = new HashMap<>();

    private final Set<UUID> compacted = new HashSet<>();
    private final Set<UUID> expiringTombstones = new HashSet<>();
    private final Map<Partition, Integer> lostFrom = new HashMap<>();
    private final Set<Partition> untrimmed = new HashSet<>();

    /** Takes every topic that the model sees. */
    void onListed(Listing topic) {
        UUID origin = topic.origin();
        if (origin == null ? !topic.isDiverged() : lineages.containsKey(origin)) {
            UUID lineage = lineages.computeIfAbsent(topic.id(), id -> origin == null ? id : lineages.get(origin));
            named.computeIfAbsent(topic.family(), name -> new HashSet<>()).add(lineage);
        }
    }

    void onCompacted(Listing topic, boolean expiresTombstones) {
        compacted.addAll(lineagesOf(topic));
        if (expiresTombstones) {
            expiringTombstones.addAll(lineagesOf(topic));
        }
    }

    /** Takes a writable topic before a rollback, and as the older disk has it. */
    void onRollback(Topic before, Topic after) {
        for (int number = 0; number < before.logs().size(); number++) {
            Log kept = after.log(number);
            for (Partition partition : partitions(before.listing(), number)) {
                if (kept.end() < before.log(number).end()
                        || number >= after.logs().size()) {
                    lostFrom.merge(partition, kept.end(), Math::min);
                }
                // Retention may have removed a record only after the disk was copied.
                if (before.log(number).entries().stream().anyMatch(Entry::isRemovable)) {
                    untrimmed.add(partition);
                }
            }
        }
    }

    boolean isCompacted(Listing topic) {
        return lineagesOf(topic).stream().anyMatch(compacted::contains);
    }

    boolean expiresTombstones(Listing topic) {
        return lineagesOf(topic).stream().anyMatch(expiringTombstones::contains);
    }

    /** The first offset that a rollback has taken from the partition; the highest value if it has taken none. */
    int lostFrom(Listing topic, int number) {
        return partitions(topic, number).stream()
                .mapToInt(partition -> lostFrom.getOrDefault(partition, Integer.MAX_VALUE))
                .min()
                .orElse(Integer.MAX_VALUE);
    }

    /** Whether a rollback may have moved the partition's start back. */
    boolean mayBeUntrimmed(Listing topic, int number) {
        return partitions(topic, number).stream().anyMatch(untrimmed::contains);
    }

    private List<Partition> partitions(Listing topic, int number) {
        return lineagesOf(topic).stream()
                .map(lineage -> new Partition(lineage, number))
                .toList();
    }

    private Set<UUID> lineagesOf(Listing topic) {
        UUID lineage = lineages.get(topic.id());
        return lineage != null ? Set.of(lineage) : named.getOrDefault(topic.family(), Set.of());
    }
}
