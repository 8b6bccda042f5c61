// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_COPYING;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILBACK;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.Restore;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.producer.Producer;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.MirrorSwitchOptions;
import io.tidemark.v1.MirrorTail;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.SwitchMirrorRequest;
import io.tidemark.warning.MirrorWarnings;
import io.tidemark.warning.WarningCode;
import io.tidemark.warning.Warnings;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One seed's interleaved transactions on a mirrored and backed-up cluster. After each round the writes move to the other cluster,
 * where the applications continue at their groups' offsets.
 */
final class TransactionHistory implements AutoCloseable {
    private static final int STEPS = 40;
    private static final int INPUT_RECORDS = 200;
    private static final int RESTORES = 6;

    private final long seed;
    private final String name;
    private final SplittableRandom random;
    private final Ledger ledger;
    private final Tally tally;
    private final List<Teller> tellers = new ArrayList<>();

    /** What a consumer of the mirror has read in this round. */
    private final List<String> seen = new ArrayList<>();

    private Cluster source;
    private Cluster target;
    private List<Attempt> dropped = List.of();

    /** The highest trim of the input on either cluster, now and before the last {@link #play}. */
    private long trimmed;

    private long trimmedBefore;

    TransactionHistory(long seed, Cluster source, Cluster target, Tally tally) {
        this.seed = seed;
        this.name = "t" + seed + "-";
        this.random = new SplittableRandom(seed);
        this.ledger = new Ledger(name);
        this.source = source;
        this.target = target;
        this.tally = tally;
    }

    long seed() {
        return seed;
    }

    void begin() {
        Stream.concat(Stream.of(ledger.input), ledger.outputs.stream())
                .collect(Collectors.groupingBy(TopicPartition::topic, Collectors.counting()))
                .forEach((topic, count) -> source.admin().createTopic(topic, count.intValue(), 1, Map.of()));
        try (Producer producer = Producer.create(source.config())) {
            IntStream.range(0, INPUT_RECORDS)
                    .mapToObj(number -> producer.send(Ledger.record(ledger.input, "input")))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        target.admin()
                .mirrors()
                .create(MirrorSpec.newBuilder()
                        .setName(name)
                        .setSource(source.linkAddress())
                        .addTopics(name + ".*")
                        .addGroups(name + ".*")
                        .setSyncIntervalMs(1_000)
                        .build());
    }

    /** Runs transactions and ends them all, then restores to random times. */
    void playUnderBackup() {
        startTellers();
        MemoryStore store = new MemoryStore();
        long firstMs = backUp(store);
        play();
        tellers.forEach(teller -> teller.end(random.nextBoolean()));
        long lastMs = System.currentTimeMillis();
        backUp(store);
        for (int count = 0; count < RESTORES; count++) {
            restore(store, random.nextLong(firstMs, lastMs + 1));
        }
    }

    /** Runs transactions and leaves some open. They keep committed ones from being copied to some partitions, but not to others. */
    void playUntilDisaster() {
        Map<TopicPartition, Long> ends;
        awaitMirror(partition -> partition.getRecoveryPointMs() >= 0);
        seen.clear();
        try (Consumer reader = Consumer.create(target.config());
                Consumer original = Consumer.create(source.config())) {
            reader.assign(ledger.outputs);
            reader.seekToBeginning(ledger.outputs);
            play();
            ends = original.endOffsets(ledger.outputs);
            if (random.nextInt(4) > 0) {
                awaitMirror(partition -> partition.getEndOffset()
                        >= ends.getOrDefault(new TopicPartition(partition.getTopic(), partition.getPartition()), 0L));
            }
            for (int polls = random.nextInt(5); polls >= 0; polls--) {
                reader.poll(Duration.ofMillis(200)).forEach(record -> seen.add(text(record)));
            }
        }
    }

    void failOver() {
        long describedMs = System.currentTimeMillis();
        List<Long> agesMs = target.admin().mirrors().describe(name).getPartitionsList().stream()
                .map(MirrorPartitionStatus::getRecoveryPointMs)
                .toList();
        List<PlanWarning> warnings = MirrorWarnings.ofFailover(
                target.admin().mirrors().failover(name).getLink());
        // No partition is paused, stopped or added, so the cut never leaves one behind.
        assertThat(warnings).noneMatch(WarningCode.TRANSACTION_COPY_BEHIND::isCodeOf);
        dropped = checkTarget("the failover", agesMs.contains(-1L) ? 0 : describedMs - Collections.max(agesMs));
        dropped.forEach(attempt -> attempt.lost = true);
        tally.add(dropped.isEmpty() ? "failover that kept every transaction" : "failover that dropped transactions");
    }

    /** The old source keeps and lists every committed record that the failover dropped. */
    void failBack() {
        startTellers();
        target.admin()
                .mirrors()
                .submit(SwitchMirrorRequest.newBuilder()
                        .setName(name)
                        .setKind(MIRROR_SWITCH_FAILBACK)
                        .setOptions(MirrorSwitchOptions.newBuilder().setIncremental(random.nextBoolean()))
                        .setExecute(true)
                        .build());
        MirrorLink link = target.admin()
                .mirrors()
                .awaitSwitch(name, MIRROR_SWITCH_FAILBACK, Duration.ofMinutes(2))
                .getLink();
        List<String> kept = read(
                source,
                link.getTailsList().stream()
                        .collect(Collectors.toMap(
                                tail -> new TopicPartition(tail.getKeptAs(), tail.getPartition()),
                                MirrorTail::getForkOffset)));
        dropped.forEach(attempt -> assertThat(kept)
                .filteredOn(value -> value.startsWith(attempt.id + "/"))
                .as("listed records of %s", attempt)
                .hasSize(attempt.parts));
        swap();
    }

    void switchOver() {
        tellers.forEach(teller -> teller.end(random.nextBoolean()));
        awaitMirror(partition -> partition.getState() == MIRROR_PARTITION_STATE_COPYING);
        target.admin().mirrors().switchover(name);
        checkTarget("the switchover", Long.MAX_VALUE);
        tally.add("switchover");
        swap();
    }

    private List<Attempt> checkTarget(String subject, long completeMs) {
        List<String> values = read(
                target, ledger.outputs.stream().collect(Collectors.toMap(partition -> partition, partition -> 0L)));
        assertThat(seen)
                .as("records that were read before %s and are gone", subject)
                .filteredOn(value -> !values.contains(value))
                .isEmpty();
        Map<String, Long> positions = ledger.groups.stream()
                .collect(Collectors.toMap(group -> group, group -> ledger.committed(target, group)));
        List<Attempt> missing = ledger.check(subject, values, positions::get, completeMs, Long.MAX_VALUE);
        try (Consumer consumer = Consumer.create(target.config())) {
            long start = consumer.beginningOffsets(List.of(ledger.input)).get(ledger.input);
            ledger.checkInput(subject, start, positions::get, trimmedBefore);
            tally.add(start < trimmed ? "switch before a trim" : "switch after all trims");
        }
        return missing;
    }

    private void swap() {
        Cluster old = source;
        source = target;
        target = old;
    }

    /** New producers abort what their predecessors left open. */
    private void startTellers() {
        close();
        ledger.groups.forEach(group -> tellers.add(new Teller(group, ledger, source)));
    }

    private void play() {
        trimmedBefore = trimmed;
        for (int step = 0; step < STEPS; step++) {
            tellers.get(random.nextInt(tellers.size())).step(random);
            if (random.nextInt(3) == 0) {
                trimInput();
            }
        }
    }

    /** Deletes what all applications have processed, as Kafka Streams does. */
    private void trimInput() {
        long processed = tellers.stream().mapToLong(Teller::position).min().orElseThrow();
        if (processed > trimmed) {
            source.admin().deleteRecords(Map.of(ledger.input, processed));
            trimmed = processed;
        }
    }

    private void awaitMirror(Predicate<MirrorPartitionStatus> condition) {
        NotYet.await(() -> {
            MirrorDescription mirror = target.admin().mirrors().describe(name);
            NotYet.unless(
                    mirror.getPartitionsCount() > ledger.outputs.size()
                            && mirror.getPartitionsList().stream().allMatch(condition),
                    mirror.toString());
        });
    }

    private long backUp(MemoryStore store) {
        BackupOptions options = BackupOptions.defaults()
                .withTopics(Pattern.compile(name + "\\w+"))
                .withSingleWriter(true);
        try (Backup backup = Backup.create(source.config(), store, options)) {
            return backup.runOnce().lastRestorableMs();
        }
    }

    private void restore(MemoryStore store, long timeMs) {
        MemoryTarget memory = new MemoryTarget();
        RestorePlan plan = Restore.prepare(
                        Repository.open(store, null),
                        memory,
                        RestoreOptions.defaults().withTime(timeMs))
                .run()
                .plan();
        List<String> values = plan.topics().stream()
                .filter(topic -> !topic.sourceName().equals(ledger.input.topic()))
                .flatMap(topic -> memory.read(topic, "").stream())
                .flatMap(reading -> reading.records().values().stream())
                .map(Entry.Content::key)
                .toList();
        String subject = "the restore to " + timeMs;
        ToLongFunction<String> positions = group -> memory.committed(group)
                .getOrDefault(ledger.input, new OffsetAndMetadata(0))
                .offset();
        ledger.check(subject, values, positions, timeMs, timeMs);
        plan.topics().stream()
                .filter(topic -> topic.sourceName().equals(ledger.input.topic()))
                .forEach(topic ->
                        ledger.checkInput(subject, memory.read(topic, "").get(0).start(), positions, trimmedBefore));
        tally.add("restore");
        checkPart(store, timeMs, values);
    }

    /** A restore of one output says so if that leaves out the other part of a transaction. */
    private void checkPart(MemoryStore store, long timeMs, List<String> allValues) {
        MemoryTarget memory = new MemoryTarget();
        RestoreOptions options = RestoreOptions.defaults().withTime(timeMs).withTopics(Pattern.compile(name + "a"));
        RestorePlan plan = Restore.prepare(Repository.open(store, null), memory, options)
                .run()
                .plan();
        List<String> values = memory.read(plan.topics().get(0), "").stream()
                .flatMap(reading -> reading.records().values().stream())
                .map(Entry.Content::key)
                .toList();
        List<String> ids = values.stream().map(Attempt::idOf).toList();
        assertThat(allValues).containsAll(values);
        if (allValues.stream().anyMatch(value -> ids.contains(Attempt.idOf(value)) && !values.contains(value))) {
            assertThat(Warnings.errors(plan.findings())).anyMatch(WarningCode.PARTIAL_TOPICS_LEFT_OUT::isCodeOf);
            tally.add("restore of a part of a transaction");
        }
    }

    private static List<String> read(Cluster cluster, Map<TopicPartition, Long> starts) {
        List<String> values = new ArrayList<>();
        try (Consumer consumer = Consumer.create(cluster.config())) {
            consumer.assign(starts.keySet());
            starts.forEach(consumer::seek);
            Map<TopicPartition, Long> ends = consumer.endOffsets(starts.keySet());
            NotYet.await(() -> {
                if (!ends.isEmpty()) {
                    consumer.poll(Duration.ofMillis(50)).forEach(record -> values.add(text(record)));
                }
                ends.forEach((partition, end) ->
                        NotYet.unless(consumer.position(partition) >= end, partition + " is not read to " + end));
            });
        }
        return values;
    }

    private static String text(ConsumerRecord record) {
        return new String(Objects.requireNonNull(record.value()), StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        tellers.forEach(Teller::close);
        tellers.clear();
    }
}
