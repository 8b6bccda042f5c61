// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.source.BackupSource;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.RecordView;
import io.tidemark.v1.GroupOffsetKey;
import io.tidemark.v1.GroupOffsetValue;
import io.tidemark.v1.GroupRecordKey;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicLifetimes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A source cluster in memory, with its own clock and a repository. It is the oracle of the restore tests. */
final class SourceModel implements BackupSource {
    final MemoryStore store = new MemoryStore();
    final List<Retraction> retractions = new ArrayList<>();
    final Map<UUID, TopicDescription> descriptions = new TreeMap<>();
    private final Map<UUID, Topic> topics = new LinkedHashMap<>();
    private final Random random;
    boolean hidesGroups;
    boolean revealsIds;

    /** Null unless the source records the lifetimes of its topics. */
    TopicLifetimes.@Nullable Builder lifetimes;

    /** Every offset that a deleted topic ever had. A backup cannot tell an earlier removal from that of the topic's deletion. */
    final List<Map<String, View>> formerReaders = new ArrayList<>();

    Predicate<String> hides = name -> false;
    private long clockMs = 1_800_000_000_000L;

    /** What clients can see of a topic. Group offsets are keyed by "group/partition". */
    record View(Map<String, String> configs, List<List<String>> partitions, Map<String, Long> offsets) {
        /** Adds the log start for each of these offsets that is absent. */
        View startingAlso(Stream<String> keys) {
            Map<String, Long> all = new TreeMap<>(offsets);
            keys.forEach(key -> {
                String range = partitions
                        .get(Integer.parseInt(key.substring(key.indexOf('/') + 1)))
                        .get(0);
                all.putIfAbsent(key, Long.parseLong(range.substring(1, range.indexOf(','))));
            });
            return new View(configs, partitions, all);
        }
    }

    /** Asserts that a restore gave this state. Only a group that commits in a later one may also start at a log start. */
    static void assertRestored(
            TargetModel target, Map<String, View> state, Collection<Map<String, View>> later, String label) {
        Set<String> readers = later.stream()
                .flatMap(views -> views.values().stream())
                .flatMap(view -> view.offsets().keySet().stream())
                .collect(Collectors.toSet());
        Map<String, View> actual = target.views();
        Map<String, View> expected = new TreeMap<>(state);
        expected.replaceAll((name, view) -> view.startingAlso(
                actual.getOrDefault(name, view).offsets().keySet().stream().filter(readers::contains)));
        assertThat(actual).as(label).isEqualTo(expected);
    }

    static final class Log {
        final List<ArrivedBatch> batches = new ArrayList<>();
        long start;
        long end;
        long cleanedEnd;
        long approximateEnd;
        int epoch;

        /** Its bounds, then one line per record. */
        List<String> lines() {
            List<String> lines = new ArrayList<>(List.of("[" + start + ", " + end + ")"));
            for (ArrivedBatch arrived : batches) {
                for (RecordView record : BatchRecords.of(arrived.batch())) {
                    if (record.offset() >= start) {
                        lines.add(
                                record.offset() + " t=" + record.timestampMs() + " " + Arrays.toString(record.keyCopy())
                                        + Arrays.hashCode(record.valueCopy()) + record.headers() + arrived.arrivalMs());
                    }
                }
            }
            return lines;
        }
    }

    final class Topic {
        final UUID id = new UUID(random.nextLong(), random.nextLong());
        final List<Log> logs = new ArrayList<>();
        final Map<String, String> configs = new TreeMap<>();
        final Map<String, String> inherited = new TreeMap<>();
        final Map<String, Long> offsets = new TreeMap<>();
        final Map<String, Long> everCommitted = new TreeMap<>();
        String name = "";
        int failingReads;
        boolean isMirror;
        boolean isReadOnly;

        @Nullable
        Long truncatedMs;

        final List<Long> failoversMs = new ArrayList<>();
        final List<TopicSettings.SkippedRanges> offsetGaps = new ArrayList<>();

        @Nullable
        Long fencedSinceMs;

        /** Appends one batch with awkward contents, and returns its arrival time. */
        long write(int partition, long... timestampsMs) {
            BatchBuilder batch = new BatchBuilder(random.nextInt(4) == 0 ? Compression.ZSTD : Compression.NONE);
            for (long timestampMs : timestampsMs) {
                batch.append(
                        timestampMs,
                        field(),
                        field(),
                        Stream.generate(() -> new RecordHeader("h", field()))
                                .limit(random.nextInt(3))
                                .toList());
            }
            return append(partition, batch);
        }

        long put(int partition, byte[] key, byte @Nullable [] value) {
            BatchBuilder batch = new BatchBuilder(Compression.NONE);
            batch.append(clockMs, key, value, List.of());
            return append(partition, batch);
        }

        /** -1 deletes the committed offset. A lower one is stored, as a Kafka client can, but is no position. */
        long commit(String group, int partition, long offset) {
            offsets.compute(group + "/" + partition, (key, old) -> offset < 0 ? null : offset);
            everCommitted.putAll(offsets);
            GroupRecordKey key = GroupRecordKey.newBuilder()
                    .setOffset(GroupOffsetKey.newBuilder()
                            .setGroupId(group)
                            .setTopicId(TopicIds.bytes(id))
                            .setPartition(partition))
                    .build();
            GroupOffsetValue value = GroupOffsetValue.newBuilder()
                    .setOffset(offset)
                    .setLeaderEpoch(7)
                    .setMetadata("note")
                    .build();
            return groupLog().put(0, key.toByteArray(), offset == -1 ? null : value.toByteArray());
        }

        /** Removes the first batch of partition 0, as the cleaner would. */
        void compactFirstBatch() {
            Log log = logs.get(0);
            ArrivedBatch first = log.batches.get(0);
            log.batches.set(0, new ArrivedBatch(BatchSubset.of(first.batch(), List.of(), -1), first.arrivalMs()));
            log.cleanedEnd = log.end;
        }

        /** Loses the last batch of partition 0, as after an unclean election. */
        void truncate() {
            Log log = logs.get(0);
            if (!log.batches.isEmpty()
                    && RecordBatch.baseOffset(
                                    log.batches.get(log.batches.size() - 1).batch())
                            >= log.start) {
                log.end = RecordBatch.baseOffset(
                        log.batches.remove(log.batches.size() - 1).batch());
                log.epoch++;
            }
        }

        void delete() {
            topics.remove(id);
            formerReaders.add(Map.of(name, new View(Map.of(), List.of(), everCommitted)));
            if (lifetimes != null) {
                lifetimes.getTopicsBuilderList().stream()
                        .filter(each ->
                                each.getDeletedMs() == 0 && each.getTopicId().equals(TopicIds.bytes(id)))
                        .forEach(each -> each.setDeletedMs(nowMs()));
            }
        }

        /** Creates or undeletes it. */
        void add() {
            topics.put(id, this);
            if (lifetimes != null) {
                lifetimes
                        .addTopicsBuilder()
                        .setTopicId(TopicIds.bytes(id))
                        .addNames(name)
                        .setCreatedMs(nowMs());
            }
        }

        View view() {
            Map<String, Long> clamped = new TreeMap<>(offsets);
            clamped.replaceAll((key, offset) ->
                    Math.min(offset, logs.get(Integer.parseInt(key.substring(key.indexOf('/') + 1))).end));
            return new View(Map.copyOf(configs), logs.stream().map(Log::lines).toList(), clamped);
        }

        private long append(int partition, BatchBuilder batch) {
            Log log = logs.get(partition);
            log.batches.add(new ArrivedBatch(batch.build(log.end, log.epoch), nowMs()));
            log.end += batch.count();
            return clockMs;
        }
    }

    SourceModel(long seed) {
        random = new Random(seed);
        create(TopicSettings.GROUP_OFFSETS, 1).configs.put("cleanup.policy", "compact");
    }

    Topic create(String name, int partitions) {
        Topic topic = new Topic();
        topic.name = name;
        Stream.generate(Log::new).limit(partitions).forEach(topic.logs::add);
        topic.add();
        return topic;
    }

    void shiftClock(long byMs) {
        clockMs += byMs;
    }

    Topic groupLog() {
        return topics.values().iterator().next();
    }

    Map<String, View> views() {
        return topics.values().stream().skip(1).collect(Collectors.toMap(topic -> topic.name, Topic::view));
    }

    /** Runs a backup and returns its last restorable time. */
    long backUp() {
        return backUp(BackupOptions.defaults());
    }

    long backUp(BackupOptions options) {
        try (Backup backup = Backup.create(this, store, options.withSingleWriter(true))) {
            return backup.runOnce().lastRestorableMs();
        }
    }

    Repository repository() {
        return Repository.open(store, null);
    }

    private byte @Nullable [] field() {
        int size = random.nextInt(5) - 1;
        if (size < 0) {
            return null;
        }
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return bytes;
    }

    @Override
    public List<Retraction> retractions() {
        return List.copyOf(retractions);
    }

    @Override
    public Optional<TopicDescription> description(UUID topicId) {
        return Optional.ofNullable(descriptions.get(topicId));
    }

    @Override
    public boolean isHidden(String topic) {
        return hides.test(topic) || (hidesGroups && topic.equals(TopicSettings.GROUP_OFFSETS));
    }

    @Override
    public Optional<Set<UUID>> backedUpTopics() {
        return revealsIds ? Optional.of(topics.keySet()) : Optional.empty();
    }

    @Override
    public TopicLifetimes lifetimes(long sinceMs) {
        return lifetimes == null
                ? TopicLifetimes.getDefaultInstance()
                : lifetimes
                        .clone()
                        .clearTopics()
                        .addAllTopics(lifetimes.getTopicsList().stream()
                                .filter(each -> Math.max(each.getCreatedMs(), each.getDeletedMs()) >= sinceMs)
                                .toList())
                        .build();
    }

    @Override
    public String clusterId() {
        return "source";
    }

    @Override
    public long nowMs() {
        return ++clockMs;
    }

    @Override
    public Map<UUID, TopicSettings> topics() {
        Map<UUID, TopicSettings> settings = new LinkedHashMap<>();
        topics.forEach((id, topic) -> settings.put(
                id,
                new TopicSettings(
                        topic.name,
                        topic.logs.size(),
                        3,
                        topic.configs,
                        topic.inherited,
                        topic.isReadOnly,
                        topic.isMirror,
                        topic.truncatedMs,
                        null,
                        null,
                        topic.failoversMs,
                        topic.fencedSinceMs,
                        topic.offsetGaps)));
        settings.values().removeIf(topic -> isHidden(topic.name()));
        return settings;
    }

    @Override
    public Map<Position, Read> read(List<Position> positions, int maxBytes) {
        Map<Position, Read> reads = new LinkedHashMap<>();
        positions.forEach(position -> reads.put(position, read(position)));
        return reads;
    }

    private Read read(Position from) {
        Topic topic = topics.get(from.topicId());
        if (topic == null) {
            return new Unavailable("deleted");
        } else if (topic.failingReads > 0) {
            topic.failingReads--;
            return new Unavailable("no leader");
        }
        Log log = topic.logs.get(from.partition());
        if (from.offset() > log.end) {
            return new Diverged();
        }
        if (from.offset() < log.start) {
            return new Records(List.of(), log.start, log.end, 0, 0, 0, 0, null);
        }
        List<ArrivedBatch> batches = log.batches.stream()
                .filter(each -> RecordBatch.endOffset(each.batch()) > from.offset())
                .toList();
        return new Records(
                batches,
                log.start,
                log.end,
                from.offset() < log.cleanedEnd ? log.cleanedEnd : 0,
                from.offset() < log.approximateEnd ? log.approximateEnd : 0,
                nowMs(),
                log.cleanedEnd,
                null);
    }
}
