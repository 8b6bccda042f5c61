// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.GroupSnapshot;
import io.tidemark.backup.catalog.Pack;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** An unchanging snapshot of a repository. */
public interface BackupContents {
    /** The repository's id. */
    UUID id();

    /** Its topics and timelines. */
    Catalog catalog();

    /** All packs, with each timeline's chunks in offset order. */
    Iterable<Pack> packs();

    /**
     * Contents that may have only what a restore of these timelines needs: the log starts at {@code startMs}, and the chunks
     * from there to the first that ends after {@code untilMs}. They may also leave out what a snapshot covers. The log start of
     * such a timeline is then the end of its part.
     */
    BackupContents select(Set<Integer> timelineIds, long startMs, long untilMs, GroupSnapshot groups);

    /** A snapshot of the group offsets that has no record from after a time; it may be empty. */
    GroupSnapshot groupsAt(long timeMs);

    /** Whether the store had the pack when this was first asked. */
    boolean isPresent(Pack pack);

    /** The log start offsets at a time, by timeline id. */
    Map<Integer, Long> logStartsAt(long timeMs);

    /** Passes the verified batches of each chunk of the present packs that the filter accepts, in order. */
    void read(Iterable<Pack> packs, Predicate<Chunk> filter, BiConsumer<Chunk, List<ArrivedBatch>> action);
}
