// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_SWITCHED_OVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.OffsetAndMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/** What applications do with their topics and their group. Each step returns its outcome. */
final class DataSteps {
    static final String SKIPPED = "skipped";
    private static final int PARTITIONS_MAX = 3;
    private static final long HOUR_MS = 3_600_000;
    private static final int GENERATIONS_MAX = 100;
    private static final long CLAIM_MS = 30_000;

    private final World world;
    private final long startMs = System.currentTimeMillis();
    private final Map<String, Long> createdMs = new TreeMap<>();
    private int written;

    /** Each generation's timestamps are an hour newer, so that one retention time expires exactly the earlier ones. */
    private int generation;

    DataSteps(World world) {
        this.world = world;
    }

    String run(Step step) {
        SplittableRandom random = new SplittableRandom(step.seed());
        String name = world.name(step);
        if (step.kind() == Step.Kind.CREATE) {
            return create(name, random);
        }
        List<Side> sides =
                world.up().stream().filter(side -> takesWrites(side, name)).toList();
        if (sides.isEmpty()) {
            return step.kind() == Step.Kind.WRITE ? create(name, random) : SKIPPED;
        }
        Side side = sides.get(random.nextInt(2) % sides.size());
        Topic topic = world.model(side).named(name).orElseThrow();
        int partition = Math.max(0, random.nextInt(PARTITIONS_MAX + 1) - 1)
                % topic.logs().size();
        return switch (step.kind()) {
            case WRITE -> write(side, topic, partition, random);
            case COMMIT -> commit(side, topic, partition, random);
            case DELETE -> delete(side, topic);
            case RECREATE -> delete(side, topic) + ", " + create(name, random);
            case GROW -> grow(side, topic);
            case TRIM -> trim(side, topic, partition, random);
            case COMPACT -> compact(side, topic, random);
            case EXPIRE -> expire(side, topic, random);
            default -> throw new IllegalArgumentException(step.toString());
        };
    }

    /** Kafka cannot be fenced, so its clients stop when a switch begins. */
    private boolean takesWrites(Side side, String name) {
        return world.model(side)
                        .named(name)
                        .filter(topic -> topic.listing().isWritable())
                        .isPresent()
                && (!world.isKafka(side) || world.linkOf(name).isSteady());
    }

    /** The operator never makes a second writer, but does replace a topic that a failover has left behind. */
    private String create(String name, SplittableRandom random) {
        Link link = world.linkOf(name);
        boolean tookOver = link.hasFailedOver() || link.row().getPhase() == MIRROR_PHASE_SWITCHED_OVER;
        Side side = tookOver ? link.target : link.source();
        SiteModel other = world.model(side.other());
        if (!world.isUp(side)
                || world.model(side).named(name).isPresent()
                || (link.pending != null && (other.named(name).isPresent() || !world.bothUp() || world.isKafka(side)))
                || (other.mayBeWritable(name) && !(link.isUnfenced() && link.selects(name)))) {
            return SKIPPED;
        }
        return create(side, name, random);
    }

    void createFirst(Side side, SplittableRandom random) {
        List.of("a", "b").forEach(topic -> create(side, world.prefix + topic, random));
    }

    private String create(Side side, String name, SplittableRandom random) {
        int partitions = random.nextInt(4) == 0 ? 2 : 1;
        if (!succeeds(name, NotYet.get(() -> createUnlessClaimed(side, name, partitions)))) {
            return "refused";
        }
        createdMs.put(side + name, System.currentTimeMillis());
        NotYet.await(() -> NotYet.unless(
                world.site(side).list(name).stream()
                        .anyMatch(topic -> topic.family().equals(name)),
                name + " is not listed"));
        return "created";
    }

    /** Another history's switched link reserves a new name on the other side. A refusal at any other time is not waited for. */
    private Errors createUnlessClaimed(Side side, String name, int partitions) {
        boolean mayBeClaimed = System.currentTimeMillis() - createdMs.getOrDefault(side.other() + name, 0L) < CLAIM_MS;
        var result = world.wire(side).create(name, partitions);
        Errors error = Errors.forCode(result.errorCode());
        NotYet.unless(error != Errors.POLICY_VIOLATION || !mayBeClaimed, name + " is still reserved");
        if (error != Errors.NONE) {
            world.note("  " + result.errorMessage());
        }
        return error;
    }

    String delete(Side side, Topic topic) {
        long sentMs = System.currentTimeMillis();
        assertThat(world.wire(side).delete(topic.listing())).isEqualTo(Errors.NONE);
        world.model(side).remove(topic.id(), sentMs);
        Link link = world.linkOf(topic.name());
        if (link.pending != null && side == link.target) {
            // The switch may have moved these records already. A Kafka source stays writable, and is listed again.
            world.model(link.source())
                    .named(topic.name())
                    .filter(old -> world.isKafka(link.source()))
                    .ifPresent(old -> link.writableAtStart.remove(old.id()));
            world.model(link.source()).originals.values().removeIf(old -> old.name()
                    .equals(topic.name()));
        }
        NotYet.await(() -> NotYet.unless(listing(side, topic).isEmpty(), topic + " is still listed"));
        return "deleted";
    }

    private String grow(Side side, Topic topic) {
        int count = topic.logs().size() + 1;
        if (count > PARTITIONS_MAX) {
            return SKIPPED;
        }
        if (!succeeds(topic.name(), world.wire(side).grow(topic.name(), count))) {
            return "refused";
        }
        NotYet.await(() -> NotYet.unless(
                world.isSwitching(topic.name())
                        || listing(side, topic).orElseThrow().partitions() == count,
                topic + " has not grown"));
        return "done";
    }

    private String write(Side side, Topic topic, int partition, SplittableRandom random) {
        List<Entry.Content> records = new ArrayList<>();
        for (int count = 1 + random.nextInt(4); count > 0; count--) {
            long timestampMs = startMs - (GENERATIONS_MAX - generation) * HOUR_MS + ++written;
            records.add(new Entry.Content(
                    timestampMs, "k" + random.nextInt(4), random.nextInt(6) == 0 ? null : "v" + written));
        }
        probe(side.other(), topic.name(), records);
        long sentMs = System.currentTimeMillis();
        AtomicInteger attempts = new AtomicInteger();
        long offset = NotYet.get(() -> {
            attempts.incrementAndGet();
            return world.wire(side).write(topic.name(), partition, records);
        });
        long acknowledgedMs = offset < 0 ? Long.MAX_VALUE : System.currentTimeMillis();
        Log log = topic.log(partition);
        List<Entry> entries = Stream.concat(
                        log.entries().stream(), records.stream().map(each -> new Entry(each, sentMs, acknowledgedMs)))
                .toList();
        if (offset < 0) {
            assertThat(world.isSwitching(topic.name()))
                    .as("%s refused a write, and no switch is in progress", topic)
                    .isTrue();
            if (attempts.get() == 1) {
                return "refused";
            }
            // A fence ends the wait of an appended batch with a retriable error, and refuses only the retry.
            world.family(topic.listing()).addInDoubt(partition, entries);
            return "in doubt";
        }
        assertThat(offset).as("offset of a write to %s", topic).isEqualTo(log.end());
        world.family(topic.listing()).add(partition, entries);
        world.model(side)
                .put(topic.with(partition, new Log(entries, log.committed(), log.ownCommit(), log.mayBeCopy())));
        passTime(acknowledgedMs);
        return "acknowledged";
    }

    /** A topic that is described as closed to producers refuses them. */
    private void probe(Side side, String name, List<Entry.Content> records) {
        if (world.isUp(side)
                && !world.isSwitching(name)
                && world.model(side)
                        .named(name)
                        .filter(topic -> !topic.listing().isWritable())
                        .isPresent()) {
            assertThat(NotYet.get(() -> world.wire(side).write(name, 0, records)))
                    .as("offset of a write to %s on %s, which is not writable", name, side)
                    .isNegative();
        }
    }

    /** Puts the next moment after the arrival time of the last write. */
    private static void passTime(long timeMs) {
        while (System.currentTimeMillis() <= timeMs + MirrorCheck.ROUNDING_MS) {
            LockSupport.parkNanos(1_000_000);
        }
    }

    /** Consumers stop before a switch, as the runbook requires. */
    private String commit(Side side, Topic topic, int partition, SplittableRandom random) {
        if (world.links.stream().anyMatch(link -> link.pending != null)) {
            return SKIPPED;
        }
        Log log = topic.log(partition);
        long offset = random.nextInt(3) == 0 ? random.nextInt(log.end() + 1) : log.end();
        world.family(topic.listing()).committed(partition, offset);
        GroupMember member = new GroupMember(world.wire(side), world.group, topic.name());
        int protocol = random.nextInt(world.isKafka(side) ? 2 : 3);
        switch (protocol) {
            case 0 -> NotYet.await(() -> member.commitInClassicGroup(partition, offset));
            case 1 -> NotYet.await(() -> member.commitInConsumerGroup(partition, offset));
            default ->
                world.cluster(side)
                        .groups()
                        .alterGroupOffsets(
                                world.group,
                                Map.of(new TopicPartition(topic.name(), partition), new OffsetAndMetadata(offset)));
        }
        world.model(side).put(topic.with(partition, new Log(log.entries(), offset, true)));
        passTime(System.currentTimeMillis());
        return List.of("classic group", "consumer group", "native").get(protocol);
    }

    private String trim(Side side, Topic topic, int partition, SplittableRandom random) {
        List<Entry> entries = topic.log(partition).entries();
        int offset = Math.min(entries.size(), 1 + random.nextInt(entries.size() + 1));
        long nowMs = System.currentTimeMillis();
        entries.subList(0, offset).forEach(entry -> entry.allowRemoval(nowMs));
        return succeeds(topic.name(), world.wire(side).trim(topic.name(), partition, offset)) ? "done" : "refused";
    }

    private String compact(Side side, Topic topic, SplittableRandom random) {
        Map<String, String> configs =
                new TreeMap<>(Map.of("cleanup.policy", "compact,delete", "min.cleanable.dirty.ratio", "0"));
        boolean expiresTombstones = random.nextInt(3) == 0;
        world.causes.onCompacted(topic.listing(), expiresTombstones);
        if (expiresTombstones) {
            configs.put("delete.retention.ms", "0");
        }
        return clean(
                side,
                topic,
                configs,
                random,
                reading -> reading.records().size()
                        == reading.records().values().stream()
                                .map(Entry.Content::key)
                                .distinct()
                                .count());
    }

    private String expire(Side side, Topic topic, SplittableRandom random) {
        world.family(topic.listing()).allowRemovalOfAll(System.currentTimeMillis());
        long retentionMs = (GENERATIONS_MAX - generation++) * HOUR_MS - HOUR_MS / 2;
        Map<String, String> configs = new TreeMap<>(Map.of("retention.ms", String.valueOf(retentionMs)));
        if (!world.isKafka(side)) {
            configs.put("retention.basis", "timestamp");
        }
        return clean(side, topic, configs, random, reading -> reading.records().isEmpty());
    }

    /** The cleanup either races with the next steps, or is awaited. Kafka seals a segment only at the next write. */
    private String clean(
            Side side, Topic topic, Map<String, String> configs, SplittableRandom random, Predicate<Reading> done) {
        Map<String, String> all = new TreeMap<>(configs);
        all.put("segment.ms", "1");
        if (!succeeds(topic.name(), world.wire(side).configure(topic.name(), all))) {
            return "refused";
        }
        if (random.nextBoolean()
                || world.isKafka(side)
                || world.isSwitching()
                || topic.listing().held()) {
            return "begun";
        }
        TopicReader reader = new TopicReader(world.wire(side), world.group);
        NotYet.await(() -> NotYet.unless(
                reader.read(List.of(topic.listing())).values().stream()
                        .flatMap(List::stream)
                        .allMatch(done),
                topic + " is not cleaned"));
        return "done";
    }

    private Optional<Listing> listing(Side side, Topic topic) {
        return world.site(side).list(topic.name()).stream()
                .filter(each -> each.id().equals(topic.id()))
                .findFirst();
    }

    /** Only a switch of the topic's own link may get in the way of a change. */
    private boolean succeeds(String name, Errors error) {
        if (!world.isSwitching(name)) {
            assertThat(error).isEqualTo(Errors.NONE);
        }
        return error == Errors.NONE;
    }
}
