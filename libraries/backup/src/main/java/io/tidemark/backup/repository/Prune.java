// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.format.Author;
import io.tidemark.backup.format.Change;
import io.tidemark.v1.Retraction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Gives up the points in time before a cutoff, and deletes the data that only they need. Records that the cluster still
 * held at the cutoff are kept, however old they are. A prune may run while a backup does.
 */
public final class Prune {
    private Prune() {}

    /**
     * What a prune removes.
     *
     * @param cutoffMs the requested time, or the last restorable point if that is earlier; 0 if there is none
     * @param removedTopics topics that were deleted before the cutoff
     * @param freedBytes how much smaller the packs become
     */
    public record Plan(long cutoffMs, List<String> removedTopics, long freedBytes) {}

    /**
     * What a prune did.
     *
     * @param waitingBytes in their grace period; a later prune deletes them
     * @param refusedObjects protected by an object lock or missing permission; a later prune tries again
     * @param versionedBytes deleted, but still stored as earlier versions until the bucket's lifecycle rule expires them
     * @param unreadablePacks missing or corrupt, and therefore not rewritten
     */
    public record Result(
            Plan plan,
            long deletedObjects,
            long deletedBytes,
            long waitingBytes,
            long refusedObjects,
            long versionedBytes,
            long unreadablePacks) {
        /** The result on a store without versions or unreadable packs. */
        public Result(Plan plan, long deletedObjects, long deletedBytes, long waitingBytes, long refusedObjects) {
            this(plan, deletedObjects, deletedBytes, waitingBytes, refusedObjects, 0, 0);
        }
    }

    /**
     * What a repository can confirm of a topic's erasures.
     *
     * @param untilMs it has no bytes of those that were made up to this time
     * @param reason why it cannot confirm the last one; empty if it does
     * @param exposedUntilMs the time of the last one whose exposure has ended in it
     */
    public record Erased(long untilMs, String reason, long exposedUntilMs) {}

    /**
     * A prune's result, and the state of the erasures by topic id.
     *
     * @param records the erased records that it has removed
     * @param obstacle why any topic's erased records may be left; empty if there is no such cause
     */
    public record Outcome(Result result, Map<UUID, Erased> erased, long records, String obstacle) {}

    /** Records to erase besides those that the repository's own erasures name. */
    public interface Selector {
        Selector NONE = new Selector() {};

        /** Erasures that the backup may not have stored yet. */
        default List<Retraction> erasures(TopicHistory topic) {
            return List.of();
        }

        /** The erasure whose selection {@link #offsets} applies; empty if there is none. */
        default String erasureId() {
            return "";
        }

        /** Whether to offer a timeline's batches to {@link #offsets}. */
        default boolean searches(TopicHistory topic, Timeline timeline, boolean isLatest) {
            return false;
        }

        default LongPredicate offsets(Timeline timeline, ArrivedBatch batch) {
            return offset -> false;
        }
    }

    /** How many records a prune would erase. Changes nothing, and starts over if a prune may have deleted what it could not read. */
    public static long countErased(Repository repository, Selector selector) {
        for (Repository snapshot = repository; ; snapshot = snapshot.refresh()) {
            try {
                ChunkErasure erasure = new ChunkErasure(snapshot, selector);
                snapshot.packs().forEach(erasure::changes);
                if (!erasure.hasUnreadable() || !isPrunedSince(snapshot)) {
                    return erasure.records();
                }
            } catch (BackupException e) {
                if (e.kind() != BackupException.Kind.CORRUPT || !isPrunedSince(snapshot)) {
                    throw e;
                }
            }
        }
    }

    private static boolean isPrunedSince(Repository snapshot) {
        return !snapshot.refresh()
                .state()
                .author(Author.Role.PRUNE)
                .equals(snapshot.state().author(Author.Role.PRUNE));
    }

    /** Changes nothing. */
    public static Plan plan(Repository repository, long beforeMs) {
        Retention retention = new Retention(repository, beforeMs);
        long freedBytes = 0;
        for (Pack pack : repository.packs()) {
            freedBytes += retention.freeableBytes(pack);
        }
        return new Plan(retention.cutoffMs(), retention.removedTopics(), freedBytes);
    }

    /**
     * Commits the removal, then deletes what this or an earlier prune removed at least {@code grace} ago.
     *
     * @param grace the longest time that a restore or verification may take
     */
    public static Result run(Repository repository, long beforeMs, Duration grace) {
        return run(repository, beforeMs, grace, true);
    }

    /**
     * Like {@link #run(Repository, long, Duration)}.
     *
     * @param merges whether to merge small packs, which stores them twice until the old ones can be deleted
     */
    public static Result run(Repository repository, long beforeMs, Duration grace, boolean merges) {
        return run(repository, beforeMs, grace, merges, Selector.NONE).result();
    }

    /** The same, with more records to erase. Erased records get no grace period. */
    public static Outcome run(Repository repository, long beforeMs, Duration grace, boolean merges, Selector selector) {
        if (!selector.erasureId().isEmpty()) {
            RunningBackup.awaitErasure(repository, selector.erasureId());
        }
        RepositoryWriter writer = RepositoryWriter.begin(repository, Author.Role.PRUNE, 0);
        try {
            return run(writer, beforeMs, grace, merges, selector);
        } catch (BackupException e) {
            if (e.kind() == BackupException.Kind.CORRUPT) {
                // An object may be missing because a later prune deleted it. This commit then reports the takeover.
                writer.commit(state -> Change.NONE);
            }
            throw e;
        }
    }

    private static Outcome run(
            RepositoryWriter writer, long beforeMs, Duration grace, boolean merges, Selector selector) {
        writer.seal();
        Repository snapshot = writer.snapshot();
        Retention retention = new Retention(snapshot, beforeMs);
        ChunkErasure erasure = new ChunkErasure(snapshot, selector);
        IndexRewrite.Result rewritten = new IndexRewrite(snapshot, writer, retention, erasure, merges).run();
        long graceMs = erasure.isActive() ? Long.MIN_VALUE : grace.toMillis();
        long nowMs = System.currentTimeMillis();
        List<Change.Retired> retired = Stream.concat(
                        snapshot.state().retired().stream(), Stream.of(new Change.Retired(nowMs, rewritten.replaced())))
                .filter(group -> !group.indexes().isEmpty() && nowMs - group.sinceMs() < graceMs)
                .toList();
        writer.commit(
                state -> retention.toChange(state, snapshot.state().indexes().size(), rewritten.indexes(), retired));
        writer.finish();
        long refusedSnapshots = writer.acls().prune(retention.cutoffMs())
                + new GroupSnapshots(snapshot.storage()).prune(retention.cutoffMs());
        boolean isOvertaking = PackWrites.mayFollow(snapshot.storage(), writer.epoch(), erasure.isActive());
        Result swept = new Sweep(writer.snapshot())
                .run(new Plan(retention.cutoffMs(), retention.removedTopics(), rewritten.freedBytes()));
        snapshot.storage().requireInPlace();
        Result result = new Result(
                swept.plan(),
                swept.deletedObjects(),
                swept.deletedBytes(),
                swept.waitingBytes(),
                swept.refusedObjects() + refusedSnapshots,
                snapshot.storage().store().keepsDeletedVersions() ? swept.deletedBytes() : 0,
                rewritten.unreadablePacks());
        return erasure.finish(swept, result, isOvertaking);
    }
}
