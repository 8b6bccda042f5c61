// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one topic. A topic that is recreated under the same name has another id and its own history.
 *
 * @param notBeforeMs the topic was absent from the backup's topic listings until this time; 0 if it was in the first
 * @param prunedBeforeMs earlier points in time have been pruned
 * @param selected whether the latest backup's topic filter included it
 * @param versions at least one, oldest first
 * @param excluded the unread times that other topics reached while a filter left this one out, noted when it was selected
 *     again; null if there are none. A restore of all topics to such a time does not depend on this one.
 * @param retractions each form in which a retraction was listed, as the time, a colon and the {@code Retraction} message in Base64;
 *     null if there are none
 */
public record TopicHistory(
        UUID id,
        long notBeforeMs,
        long prunedBeforeMs,
        boolean selected,
        List<Version> versions,
        @Nullable List<Window> excluded,
        @Nullable List<String> retractions) {
    /**
     * The topic as the backup saw it from {@code seenMs} on.
     *
     * @param truncatedUnread the times before a failback that the backup had not reached when that truncated the topic
     */
    public record Version(
            long seenMs,
            boolean deleted,
            TopicSettings settings,
            @Nullable Window truncatedUnread) {}

    public TopicHistory {
        versions = List.copyOf(versions);
        excluded = excluded == null || excluded.isEmpty() ? null : List.copyOf(excluded);
        retractions = retractions == null || retractions.isEmpty() ? null : List.copyOf(retractions);
    }

    /** Without retractions. */
    public TopicHistory(
            UUID id,
            long notBeforeMs,
            long prunedBeforeMs,
            boolean selected,
            List<Version> versions,
            @Nullable List<Window> excluded) {
        this(id, notBeforeMs, prunedBeforeMs, selected, versions, excluded, null);
    }

    /** Without excluded times. */
    public TopicHistory(UUID id, long notBeforeMs, long prunedBeforeMs, boolean selected, List<Version> versions) {
        this(id, notBeforeMs, prunedBeforeMs, selected, versions, null);
    }

    /** The excluded times, or an empty list. */
    public List<Window> excludedTimes() {
        return excluded == null ? List.of() : excluded;
    }

    /** The last version seen at or before a time, or else the first one. */
    public Version versionAt(long timeMs) {
        return versions.get(positionAt(timeMs));
    }

    public Version latest() {
        return versions.get(versions.size() - 1);
    }

    /** The latest name. */
    public String name() {
        return latest().settings().name();
    }

    /** Whether the topic still existed and was selected at the latest backup. */
    public boolean isActive() {
        return selected && !latest().deleted();
    }

    /** Forgets the versions that were replaced by {@code beforeMs}. */
    public TopicHistory pruned(long beforeMs) {
        return beforeMs <= prunedBeforeMs
                ? this
                : new TopicHistory(
                        id,
                        notBeforeMs,
                        beforeMs,
                        selected,
                        versions.subList(positionAt(beforeMs), versions.size()),
                        excludedTimes().stream()
                                .filter(window -> window.lastMs() >= beforeMs)
                                .toList(),
                        retractions);
    }

    private int positionAt(long timeMs) {
        int position = versions.size() - 1;
        while (position > 0 && versions.get(position).seenMs() > timeMs) {
            position--;
        }
        return position;
    }
}
