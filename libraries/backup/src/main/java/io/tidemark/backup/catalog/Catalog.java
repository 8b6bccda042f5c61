// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;

/** The topics and timelines of a repository. It holds no chunk entries, so its size does not depend on the data. */
public final class Catalog {
    private final long listedMs;
    private final List<MissedTopic> missed;
    private final SortedMap<UUID, TopicHistory> topics = new TreeMap<>();
    private final SortedMap<Integer, Timeline> timelines = new TreeMap<>();
    private final Map<UUID, SortedMap<Integer, List<Timeline>>> partitions = new TreeMap<>();

    /** A catalog that also knows of topics which its listings lack. */
    public Catalog(
            long listedMs, Collection<TopicHistory> topics, Collection<Timeline> timelines, List<MissedTopic> missed) {
        this.listedMs = listedMs;
        this.missed = List.copyOf(missed);
        topics.forEach(topic -> this.topics.put(topic.id(), topic));
        timelines.forEach(timeline -> this.timelines.put(timeline.id(), timeline));
        for (Timeline timeline : this.timelines.values()) {
            partitions
                    .computeIfAbsent(timeline.topicId(), id -> new TreeMap<>())
                    .computeIfAbsent(timeline.partition(), number -> new ArrayList<>())
                    .add(timeline);
        }
    }

    /** When the backup last listed the cluster's topics, or -1. No window extends beyond it. */
    public long listedMs() {
        return listedMs;
    }

    /** All topics, including deleted ones, by name and then by age. */
    public List<TopicHistory> topics() {
        return topics.values().stream()
                .sorted(Comparator.comparing(TopicHistory::name).thenComparingLong(TopicHistory::notBeforeMs))
                .toList();
    }

    public Optional<TopicHistory> topic(UUID id) {
        return Optional.ofNullable(topics.get(id));
    }

    /** The times between two listings at which the cluster had other topics than those of the earlier one. */
    public List<MissedTopic> missed() {
        return missed;
    }

    /** All timelines, by id. */
    public List<Timeline> timelines() {
        return List.copyOf(timelines.values());
    }

    /** A topic's timelines, by partition and then by age. */
    public List<Timeline> timelines(TopicHistory topic) {
        return partitions(topic).stream().flatMap(List::stream).toList();
    }

    public Optional<Timeline> timeline(int id) {
        return Optional.ofNullable(timelines.get(id));
    }

    /** The timeline's partition, such as {@code orders-3}, for messages. */
    public String nameOf(Timeline timeline) {
        return topic(timeline.topicId()).orElseThrow().name() + "-" + timeline.partition();
    }

    /**
     * The topics that existed at a time, by their names then. They are not necessarily restorable; see {@link
     * #windows(TopicHistory)}. If a name changed hands between two listings, it stays with the older topic for as long as
     * that one is known to have existed.
     */
    public SortedMap<String, TopicHistory> topicsAt(long timeMs) {
        SortedMap<String, TopicHistory> found = new TreeMap<>();
        for (TopicHistory topic : topics.values()) {
            if (mayHaveExisted(topic, timeMs)) {
                found.merge(
                        topic.versionAt(timeMs).settings().name(),
                        topic,
                        (one, other) -> holderOfName(one, other, timeMs));
            }
        }
        return found;
    }

    /** Whether a time lies between a topic's first record or listing and the listing that showed its deletion. */
    public boolean mayHaveExisted(TopicHistory topic, long timeMs) {
        return contains(lifetime(topic), timeMs);
    }

    /** Whether the cluster has recorded a later creation. A restored or mirrored topic has records that are older than itself. */
    public boolean wasCreatedAfter(TopicHistory topic, long timeMs) {
        long createdMs = missed().stream()
                .filter(entry -> topic.id().equals(entry.id()) && !entry.names().isEmpty())
                .mapToLong(entry -> entry.times().firstMs())
                .filter(firstMs -> firstMs <= topic.versions().get(0).seenMs())
                .min()
                .orElse(Long.MIN_VALUE);
        return createdMs > timeMs;
    }

    /**
     * The timeline of each partition at a time, by partition number. This includes added partitions that already had
     * records, so the list can be longer than the partition count of the version last seen. A new copy of a partition
     * counts only once it has caught up with its predecessor.
     */
    public List<Timeline> timelinesAt(TopicHistory topic, long timeMs) {
        int count = topic.versionAt(timeMs).settings().partitionCount();
        List<Timeline> chosen = new ArrayList<>();
        for (List<Timeline> history : partitions(topic)) {
            chosen.add(history.stream()
                    .reduce((older, newer) ->
                            newer.fromMs() <= timeMs && newer.completeUntilMs() >= older.completeUntilMs()
                                    ? newer
                                    : older)
                    .orElseThrow());
            if (existsFromMs(topic, history) <= timeMs) {
                count = Math.max(count, chosen.size());
            }
        }
        return List.copyOf(chosen.subList(0, count));
    }

    /** The points in time to which a topic can be restored exactly, oldest first. */
    public List<Window> windows(TopicHistory topic) {
        List<Window> holes = new ArrayList<>();
        holes.add(new Window(0, topic.prunedBeforeMs() - 1));
        holes.add(new Window(listedMs + 1, Long.MAX_VALUE));
        for (List<Timeline> history : partitions(topic)) {
            List<Window> exact = history.stream()
                    .flatMap(timeline -> timeline.windows().stream())
                    .toList();
            holes.addAll(Window.subtract(List.of(new Window(existsFromMs(topic, history), Long.MAX_VALUE)), exact));
        }
        return Window.subtract(lifetime(topic), holes);
    }

    /** The points in time at which at least one of these topics existed, and all that existed are restorable. */
    public List<Window> windows(Collection<TopicHistory> wanted) {
        return windows(wanted, name -> true);
    }

    /** Like {@link #windows(Collection)}, but a topic counts only while it has one of these names. */
    public List<Window> windows(Collection<TopicHistory> wanted, Predicate<String> names) {
        return windows(wanted, names, topic -> List.of());
    }

    /** Like {@link #windows(Collection, Predicate)}, but a topic is not needed at the times at which a filter excluded it. */
    public List<Window> windowsOfIncluded(Collection<TopicHistory> wanted, Predicate<String> names) {
        return windows(wanted, names, TopicHistory::excludedTimes);
    }

    private List<Window> windows(
            Collection<TopicHistory> wanted, Predicate<String> names, Function<TopicHistory, List<Window>> unneeded) {
        List<Window> exact = new ArrayList<>();
        List<Window> holes = new ArrayList<>();
        for (TopicHistory topic : wanted) {
            List<Window> own = windows(topic);
            exact.addAll(Window.subtract(own, lifetime(topic, names.negate())));
            holes.addAll(Window.subtract(Window.subtract(lifetime(topic, names), own), unneeded.apply(topic)));
        }
        return Window.subtract(exact, holes);
    }

    /** The common windows of the topics that the latest backup selected. */
    public List<Window> windows() {
        return windowsOfIncluded(
                topics.values().stream().filter(TopicHistory::selected).toList(), name -> true);
    }

    /** The end of the last of {@link #windows()}: the recovery point. */
    public OptionalLong lastRestorableMs() {
        return windows().stream().mapToLong(Window::lastMs).max();
    }

    /** The end of a topic's last window. */
    public OptionalLong lastRestorableMs(TopicHistory topic) {
        return windows(topic).stream().mapToLong(Window::lastMs).max();
    }

    private TopicHistory holderOfName(TopicHistory one, TopicHistory other, long timeMs) {
        if (one.notBeforeMs() > other.notBeforeMs()) {
            return holderOfName(other, one, timeMs);
        }
        // A copy has old arrival times, so only a later first record suggests that it existed.
        boolean replaced = lifetime(other).get(0).firstMs() > other.notBeforeMs() && !wasCreatedAfter(other, timeMs);
        return replaced && !contains(windows(one), timeMs) ? other : one;
    }

    private static boolean contains(List<Window> windows, long timeMs) {
        return windows.stream().anyMatch(window -> window.contains(timeMs));
    }

    private List<Window> lifetime(TopicHistory topic) {
        return lifetime(topic, name -> true);
    }

    private List<Window> lifetime(TopicHistory topic, Predicate<String> names) {
        List<TopicHistory.Version> versions = topic.versions();
        long createdMs = partitions(topic).stream()
                .mapToLong(history -> existsFromMs(topic, history))
                .min()
                .orElse(0);
        List<Window> alive = new ArrayList<>();
        for (int i = 0; i < versions.size(); i++) {
            if (!versions.get(i).deleted()
                    && names.test(versions.get(i).settings().name())) {
                alive.add(new Window(
                        i == 0 ? createdMs : versions.get(i).seenMs(),
                        i + 1 < versions.size() ? versions.get(i + 1).seenMs() - 1 : Long.MAX_VALUE));
            }
        }
        return alive;
    }

    /** A partition counts from its first record, or from the listing that showed it if that was earlier. */
    private static long existsFromMs(TopicHistory topic, List<Timeline> history) {
        long seenMs = topic.versions().stream()
                .filter(version ->
                        version.settings().partitionCount() > history.get(0).partition())
                .mapToLong(TopicHistory.Version::seenMs)
                .min()
                .orElseThrow();
        return Math.min(seenMs, Math.max(topic.notBeforeMs(), history.get(0).firstArrivalMs()));
    }

    private Collection<List<Timeline>> partitions(TopicHistory topic) {
        return partitions.getOrDefault(topic.id(), Collections.emptySortedMap()).values();
    }
}
