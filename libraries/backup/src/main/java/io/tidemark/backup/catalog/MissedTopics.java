// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

import io.tidemark.backup.catalog.MissedTopic.Cause;
import io.tidemark.v1.TopicLifetime;
import io.tidemark.v1.TopicLifetimes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the topics that lived between two listings, and keeps the catalog's list of them bounded. */
public final class MissedTopics {
    /** The most entries of one cause, except those of new topics, of which there is at most one for each topic version. */
    public static final int ENTRIES_MAX = 1_000;

    /** The controller's clock dates a deletion, and the node that lists it may lag. */
    private static final long OVERLAP_MS = 2_000;

    private MissedTopics() {}

    /** The time from which {@link #find} needs the cluster's lifetimes. */
    public static long sinceMs(Catalog catalog) {
        return Math.max(0, catalog.listedMs() - OVERLAP_MS);
    }

    /**
     * The entries that a listing adds to a catalog.
     *
     * @param listed the selected topics of the listing, which was complete at {@code seenMs}
     * @param lifetimes read after the listing
     */
    public static List<MissedTopic> find(
            Catalog catalog, Set<UUID> listed, TopicLifetimes lifetimes, Predicate<String> filter, long seenMs) {
        List<MissedTopic> found = new ArrayList<>();
        long firstMs = catalog.listedMs() + 1;
        long prunedMs = catalog.topics().stream()
                .mapToLong(TopicHistory::prunedBeforeMs)
                .max()
                .orElse(0);
        found.add(unknown(Cause.DELETED, firstMs, lifetimes.getForgottenUntilMs()));
        found.add(unknown(Cause.UNRECORDED, firstMs, Math.min(seenMs, lifetimes.getUnrecordedUntilMs())));
        for (TopicLifetime topic : lifetimes.getTopicsList()) {
            ByteBuffer bytes = topic.getTopicId().asReadOnlyByteBuffer();
            UUID id = new UUID(bytes.getLong(), bytes.getLong());
            long deletedMs = topic.getDeletedMs();
            if (isKnown(catalog, id, topic)) {
                continue;
            }
            if (catalog.topic(id).filter(held -> !held.latest().deleted()).isPresent()) {
                if (deletedMs > seenMs + OVERLAP_MS) {
                    // The controller's clock is ahead. An entry without names keeps this from looking like a second
                    // deletion.
                    found.add(new MissedTopic(Cause.NEW, id, List.of(), new Window(deletedMs, deletedMs)));
                }
            } else if (listed.contains(id)) {
                // The controller's clock may be ahead.
                long createdMs = deletedMs == 0 ? Math.min(topic.getCreatedMs(), seenMs) : topic.getCreatedMs();
                Window times = new Window(Math.max(firstMs, createdMs), deletedMs == 0 ? seenMs : deletedMs);
                found.add(new MissedTopic(Cause.NEW, id, topic.getNamesList(), times));
            } else if (deletedMs > prunedMs) {
                Cause cause = topic.getNamesList().stream().anyMatch(filter) ? Cause.DELETED : Cause.UNSELECTED;
                // The last listing may have lagged behind a new topic, but not behind one that a rollback brought back.
                long fromMs = hasEndedBefore(catalog, id, topic) ? firstMs : sinceMs(catalog);
                Window times = new Window(Math.max(fromMs, topic.getCreatedMs()), deletedMs);
                found.add(new MissedTopic(cause, id, topic.getNamesList(), times));
            }
        }
        // A rollback of the cluster brings a deleted topic back without a new lifetime.
        for (TopicHistory topic : catalog.topics()) {
            if (topic.latest().deleted()
                    && listed.contains(topic.id())
                    && found.stream().noneMatch(missed -> topic.id().equals(missed.id()))) {
                found.add(new MissedTopic(Cause.NEW, topic.id(), List.of(topic.name()), new Window(firstMs, seenMs)));
            }
        }
        found.removeIf(
                missed -> missed.times().lastMs() < Math.max(1, missed.times().firstMs()));
        return found;
    }

    /** Appends entries. Beyond the limit, the oldest of a cause become a few entries without a name. */
    public static List<MissedTopic> plus(List<MissedTopic> earlier, List<MissedTopic> later) {
        List<MissedTopic> kept = new ArrayList<>();
        for (Cause cause : Cause.values()) {
            List<MissedTopic> all = Stream.concat(earlier.stream(), later.stream())
                    .filter(missed -> missed.cause() == cause)
                    .toList();
            int excess =
                    switch (cause) {
                        case NEW -> 0;
                        case UNRECORDED, ROLLED_BACK -> all.size();
                        case DELETED, UNSELECTED, STOPPED ->
                            all.size() > ENTRIES_MAX ? all.size() - ENTRIES_MAX + DoubtfulTimes.WINDOWS_MAX : 0;
                    };
            DoubtfulTimes nameless = new DoubtfulTimes(List.of());
            all.subList(0, excess).forEach(missed -> nameless.add(missed.times()));
            nameless.toList().forEach(times -> kept.add(unknown(cause, times.firstMs(), times.lastMs())));
            kept.addAll(all.subList(excess, all.size()));
        }
        return kept;
    }

    /**
     * Whether the catalog already accounts for a lifetime. It must have begun well before the listing that showed the deletion, and
     * ended by then: after a rollback of the cluster, the same lifetime can end a second time.
     */
    private static boolean isKnown(Catalog catalog, UUID id, TopicLifetime lifetime) {
        long lastMs = lifetime.getDeletedMs() == 0 ? lifetime.getCreatedMs() : lifetime.getDeletedMs();
        long coveredFromMs = Math.min(lastMs, lifetime.getCreatedMs() + OVERLAP_MS);
        return catalog.topic(id)
                        .map(TopicHistory::latest)
                        .filter(last -> last.deleted()
                                && coveredFromMs <= last.seenMs()
                                && lastMs <= last.seenMs() + OVERLAP_MS)
                        .isPresent()
                || catalog.missed().stream()
                        .anyMatch(missed ->
                                id.equals(missed.id()) && missed.times().lastMs() == lastMs);
    }

    /** For a lifetime that the last listing lacked. A backup may have learnt of its end without ever reading the topic. */
    private static boolean hasEndedBefore(Catalog catalog, UUID id, TopicLifetime lifetime) {
        return catalog.topic(id).isPresent()
                || catalog.missed().stream()
                        .anyMatch(missed ->
                                id.equals(missed.id()) && missed.times().lastMs() >= lifetime.getCreatedMs());
    }

    private static MissedTopic unknown(Cause cause, long firstMs, long lastMs) {
        return new MissedTopic(cause, null, List.of(), new Window(firstMs, lastMs));
    }
}
