// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.TopicState;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A model without clusters, for tests of the checks themselves. The east has a topic of two partitions with three records each, and
 * the west has its complete copy.
 */
abstract class InventedWorld {
    static final String NAME = "h1-a";

    private record NoSite(String kafkaAddress, String linkAddress, boolean isUp) implements Site {
        @Override
        public List<Listing> list(String prefix) {
            return List.of();
        }
    }

    final World world =
            new World(1, Map.of(Side.EAST, new NoSite("", "", true), Side.WEST, new NoSite("", "", true)), new Tally());
    final Link link = new Link("h1-link", Side.WEST);
    final Listing original = new Listing(new UUID(1, 1), NAME, 2);
    final Listing mirror = copyOf(TopicState.TOPIC_STATE_MIRROR);
    final List<List<Entry>> logs = List.of(entries("p", 3), entries("q", 3));

    InventedWorld() {
        world.links.add(link);
        describe(mirror -> mirror.getLinkBuilder()
                .setPhase(MirrorPhase.MIRROR_PHASE_MIRRORING)
                .getSpecBuilder()
                .addTopics("h1-.*")
                .addGroups(world.group));
        put(Side.EAST, original, logs.get(0), logs.get(1));
        put(Side.WEST, mirror, logs.get(0), logs.get(1));
        world.family(original).add(0, logs.get(0));
        world.family(original).add(1, logs.get(1));
    }

    final Listing copyOf(TopicState state) {
        return new Listing(new UUID(2, 2), NAME, 2, state, false, new UUID(1, 1), 0);
    }

    final void describe(Consumer<MirrorDescription.Builder> change) {
        MirrorDescription.Builder description = link.description.toBuilder();
        change.accept(description);
        link.description = description.build();
    }

    final void put(Side side, Listing topic, List<Entry> first, List<Entry> second) {
        put(side, topic, new Log(first, -1, false), new Log(second, -1, false));
    }

    final void put(Side side, Listing topic, Log first, Log second) {
        world.causes.onListed(topic);
        world.model(side).put(new Topic(topic, List.of(first, second)));
    }

    /** The east loses all records of partition 0 but the first. */
    final void rollBackPartitionZero() {
        put(Side.EAST, original, logs.get(0).subList(0, 1), logs.get(1));
        world.model(Side.EAST).snapshot();
        put(Side.EAST, original, logs.get(0), logs.get(1));
        world.rollBack(Side.EAST);
    }

    /** Records with one key. */
    static List<Entry> entries(String key, int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> new Entry(new Entry.Content(number, key, "v" + number), 0, 0))
                .toList();
    }

    /** Serves the log's entries with these numbers at consecutive offsets from {@code start} on. */
    static Reading serving(List<Entry> log, int start, int... numbers) {
        SortedMap<Integer, Entry.Content> records = new TreeMap<>();
        IntStream.range(0, numbers.length)
                .forEach(i -> Reading.append(records, start + i, log.get(numbers[i]).content));
        return new Reading(start, start + numbers.length, records, -1);
    }

    /** A loss, a duplicate, a reordering and a wrong offset in a log of three records. */
    static List<Reading> faultsOf(List<Entry> log) {
        Reading loss = serving(log, 0, 0, 1, 2);
        loss.records().remove(2);
        return List.of(loss, serving(log, 0, 0, 1, 1), serving(log, 0, 0, 2, 1), serving(log, 1, 0, 1));
    }

    static void assertReported(Runnable check) {
        assertThatThrownBy(check::run).isInstanceOfAny(AssertionError.class, NotYet.class);
    }
}
