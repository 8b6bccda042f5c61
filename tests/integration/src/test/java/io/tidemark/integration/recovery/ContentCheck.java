// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads both clusters after a step and compares them with the model. A topic that clients write must equal it. How far a
 * copy has got depends on timing, so the model adopts that once the copy has proved to be the beginning of a single log.
 */
final class ContentCheck {
    private final World world;

    ContentCheck(World world) {
        this.world = world;
    }

    /** Returns when the links were described; the topics are read after that. */
    long run() {
        long describedMs = System.currentTimeMillis();
        for (Link link : world.links) {
            if (world.isUp(link.target)) {
                link.description = world.mirrors(link).describe(link.name);
            }
        }
        Map<Side, List<Listing>> listings = new EnumMap<>(Side.class);
        world.up()
                .forEach(side -> listings.put(
                        side,
                        world.model(side).topics.values().stream()
                                .map(Topic::listing)
                                .toList()));
        Map<Side, Map<UUID, List<Reading>>> readings = new EnumMap<>(Side.class);
        NotYet.await(() -> NotYet.unless(read(listings, readings), "the topics keep changing"));
        // An original comes before its copy.
        listings.values().stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparing(topic -> topic.origin() != null))
                .forEach(world.causes::onListed);
        listings.forEach((side, topics) -> adopt(side, topics, Objects.requireNonNull(readings.get(side))));
        checkSingleWriter();
        return describedMs;
    }

    /** Returns whether the topics were the same before and after the reads, and therefore all in these states at once. */
    private boolean read(Map<Side, List<Listing>> listings, Map<Side, Map<UUID, List<Reading>>> readings) {
        NotYet unreadable = null;
        try {
            listings.forEach(
                    (side, topics) -> readings.put(side, new TopicReader(world.wire(side), world.group).read(topics)));
        } catch (NotYet notYet) {
            unreadable = notYet;
        }
        Map<Side, List<Listing>> before = Map.copyOf(listings);
        listings.replaceAll((side, topics) -> world.site(side).list(world.prefix));
        if (unreadable != null && before.equals(listings)) {
            throw unreadable;
        }
        return before.equals(listings);
    }

    void adopt(Side side, List<Listing> listings, Map<UUID, List<Reading>> readings) {
        SiteModel model = world.model(side);
        assertThat(model.topics.values())
                .as("topics of %s that nobody deleted, and that are gone", side)
                .filteredOn(topic -> !readings.containsKey(topic.id()))
                .isEmpty();
        List<Topic> adopted = new ArrayList<>();
        for (Listing listing : listings) {
            Topic before = model.topics.get(listing.id());
            List<Reading> partitions = Objects.requireNonNull(readings.get(listing.id()));
            assertThat(partitions.size())
                    .as("partitions of %s", listing)
                    .isGreaterThanOrEqualTo(before == null ? 1 : before.logs().size());
            adopted.add(new Topic(
                    listing,
                    IntStream.range(0, partitions.size())
                            .mapToObj(partition -> adopt(side, listing, before, partition, partitions.get(partition)))
                            .toList()));
        }
        adopted.stream()
                .filter(topic -> topic.listing().truncatedMs() > 0 && model.topics.containsKey(topic.id()))
                .filter(topic -> model.topics.get(topic.id()).listing().truncatedMs()
                        != topic.listing().truncatedMs())
                .forEach(topic -> world.tally.add("truncated by a failback"));
        model.topics.clear();
        adopted.forEach(model::put);
    }

    private Log adopt(Side side, Listing topic, @Nullable Topic before, int partition, Reading reading) {
        Log earlier = before == null ? Log.EMPTY : before.log(partition);
        boolean truncated = before != null && before.listing().truncatedMs() != topic.truncatedMs();
        Log known = truncated ? Log.EMPTY : earlier;
        Family family = world.family(topic);
        boolean compacted = world.causes.isCompacted(topic);
        String subject = side + " " + topic + " partition " + partition + " serves " + reading;
        assertThat(reading.end()).as("%s; its end", subject).isGreaterThanOrEqualTo(known.end());
        assertThat(reading.committed())
                .as("%s; its group must skip no record", subject)
                .isLessThanOrEqualTo(Math.min(reading.end(), family.highestCommit(partition)));
        boolean sameCommit = earlier.ownCommit() && (earlier.committed() == reading.committed() || truncated);
        boolean mayBeCopy = earlier.mayBeCopy() || topic.isMirror();
        if (before != null && before.listing().isWritable() && topic.isWritable() && known.ownCommit()) {
            assertThat(reading.committed()).as("%s; its group", subject).isEqualTo(known.committed());
        }
        if (before != null && (before.listing().isWritable() || before.listing().isDiverged()) && !topic.isMirror()) {
            List<Entry> written = family.resolve(partition, known.entries(), reading.end());
            assertThat(reading.mismatch(written, System.currentTimeMillis(), compacted))
                    .as(subject)
                    .isEmpty();
            return new Log(written, reading.committed(), sameCommit, mayBeCopy);
        }
        Topic origin = world.model(side.other()).topics.get(topic.origin());
        // If the records that tell two logs apart were all removed, the first that fits is as good as any.
        List<Entry> current = (origin == null ? known : origin.log(partition)).entries();
        List<Entry> copied = Stream.of(
                        Stream.of(current, known.entries()),
                        family.versions(partition).stream(),
                        reading.start() > world.causes.lostFrom(topic, partition)
                                ? Stream.concat(Stream.of(known.entries()), family.versions(partition).stream())
                                        .map(deleted -> withDeletedRecords(deleted, reading.start(), current))
                                : Stream.<List<Entry>>of())
                .flatMap(logs -> logs)
                .map(log -> before == null && topic.isDiverged() ? withoutRecordsBelow(reading.start(), log) : log)
                .filter(log -> isCopy(reading, log, compacted))
                .findFirst()
                .orElseThrow(() -> new AssertionError(subject + ", a log that never existed"));
        return new Log(copied.subList(0, reading.end()), reading.committed(), sameCommit, mayBeCopy);
    }

    /**
     * A copy that holds no records has none to lose in a rollback, and continues. All that it serves must be the source's current
     * records; only the deleted ones below its start may be of an earlier log. {@link MirrorCheck} requires the link to report them.
     */
    private static List<Entry> withDeletedRecords(List<Entry> deleted, long start, List<Entry> log) {
        return IntStream.range(0, log.size())
                .mapToObj(offset -> (offset < Math.min(start, deleted.size()) ? deleted : log).get(offset))
                .toList();
    }

    /** An incremental failback keeps only the tail of a log. */
    private static List<Entry> withoutRecordsBelow(long start, List<Entry> log) {
        return IntStream.range(0, log.size())
                .mapToObj(offset -> offset < start ? Entry.absent() : log.get(offset))
                .toList();
    }

    private static boolean isCopy(Reading reading, List<Entry> log, boolean compacted) {
        if (compacted) {
            reading.excuseReplacedBeyondTheEnd(log);
        }
        return reading.mismatch(log, System.currentTimeMillis(), compacted).isEmpty();
    }

    /** Only a failover that has not reported its fence, or a source that cannot be fenced, leaves two writers. */
    private void checkSingleWriter() {
        if (!world.bothUp() || world.isKafka(Side.EAST)) {
            return;
        }
        for (Topic east : world.model(Side.EAST).topics.values()) {
            if (east.listing().isWritable() && !world.linkOf(east.name()).isUnfenced()) {
                assertThat(world.model(Side.WEST).named(east.name()).filter(west -> west.listing()
                                .isWritable()))
                        .as("%s is writable on both clusters", east.name())
                        .isEmpty();
            }
        }
    }
}
