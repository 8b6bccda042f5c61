// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** The topics that one history has in one cluster, now and in the past. */
final class SiteModel {
    /** The topics after a step. */
    record Moment(long timeMs, Map<UUID, Topic> topics) {}

    /** A topic as it was when a client asked to delete it. */
    record Deletion(long timeMs, Topic topic) {}

    final Map<UUID, Topic> topics = new LinkedHashMap<>();

    /** The deletions that no rollback has undone. */
    final List<Deletion> deleted = new ArrayList<>();

    /** Each topic as it was when clients last wrote to it here. A switch must account for these records. */
    final Map<UUID, Topic> originals = new HashMap<>();

    private final List<Moment> moments = new ArrayList<>(List.of(new Moment(0, Map.of())));
    private final Set<Long> undone = new HashSet<>();
    private Map<UUID, Topic> savedOriginals = Map.of();
    private int saved = -1;

    Optional<Topic> named(String name) {
        return topics.values().stream()
                .filter(topic -> topic.name().equals(name))
                .findFirst();
    }

    void put(Topic topic) {
        topics.put(topic.id(), topic);
        if (topic.listing().isWritable()) {
            originals.put(topic.id(), topic);
        }
    }

    void remove(UUID id, long timeMs) {
        deleted.add(new Deletion(timeMs, Objects.requireNonNull(topics.remove(id))));
        originals.remove(id);
    }

    /** Whether the name is writable, or will be after the coming rollback. */
    boolean mayBeWritable(String name) {
        return Stream.concat(
                        topics.values().stream(),
                        saved < 0 ? Stream.of() : moments.get(saved).topics().values().stream())
                .anyMatch(topic -> topic.name().equals(name) && topic.listing().isWritable());
    }

    void remember() {
        moments.add(new Moment(System.currentTimeMillis(), Map.copyOf(topics)));
    }

    void snapshot() {
        remember();
        saved = moments.size() - 1;
        savedOriginals = Map.copyOf(originals);
    }

    void rollBack() {
        deleted.removeIf(deletion -> deletion.timeMs() >= moments.get(saved).timeMs());
        moments.subList(saved + 1, moments.size()).forEach(moment -> undone.add(moment.timeMs()));
        topics.clear();
        topics.putAll(moments.get(saved).topics());
        originals.clear();
        originals.putAll(savedOriginals);
        saved = -1;
        remember();
    }

    /** Oldest first, without the empty beginning. */
    List<Moment> moments() {
        return moments.subList(1, moments.size());
    }

    /** The last moment up to a time, and all later ones. */
    List<Moment> from(long timeMs) {
        int index = moments.size() - 1;
        while (moments.get(index).timeMs() > timeMs) {
            index--;
        }
        return moments.subList(index, moments.size());
    }

    boolean isUndone(Moment moment) {
        return undone.contains(moment.timeMs());
    }

    /** The last moment up to a time that no rollback has undone. */
    Moment surviving(long timeMs) {
        return moments.stream()
                .filter(each -> each.timeMs() <= timeMs && !isUndone(each))
                .reduce((older, newer) -> newer)
                .orElseThrow();
    }
}
