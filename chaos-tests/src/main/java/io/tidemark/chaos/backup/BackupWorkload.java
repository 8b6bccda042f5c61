// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.backup;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.Restore;
import io.tidemark.backup.restore.RestoreTarget;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.store.DirectoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.simulator.history.History;
import io.tidemark.simulator.history.PollOperation.Seen;
import io.tidemark.v1.GroupListing;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/** Backs up the whole cluster during the faults, then restores next to the original topics and compares them. */
public final class BackupWorkload implements AutoCloseable {
    private static final String AT_END = "restored.";
    private static final String MIDWAY = "midway.";
    private static final Duration LIMIT = Duration.ofSeconds(90);
    /** Allows for drift between the history's clock and the wall clock. */
    private static final long SLACK_NANOS = 50_000_000;

    private final ProcessCluster cluster;
    private final ObjectStore store;
    private final Backup backup;
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final Future<?> following;

    /** Starts the backup, into the run's directory. */
    public BackupWorkload(ProcessCluster cluster) {
        this.cluster = cluster;
        this.store = new DirectoryStore(cluster.setup().directory().resolve("backup"));
        this.backup =
                Backup.create(cluster.config(), store, BackupOptions.defaults().withInterval(Duration.ofSeconds(1)));
        ProcessCluster.await(
                "the nodes to be ready", LIMIT, () -> cluster.nodeIds().stream().allMatch(cluster::isReady));
        this.following = thread.submit(backup::follow);
    }

    /**
     * Restores to the end and to the middle of the run. Call it after all clients have stopped.
     *
     * @param nowNanos the current time on the history's clock
     * @return the violations
     */
    public List<String> check(History history, String topic, String compactedTopic, long nowNanos)
            throws InterruptedException {
        long nowMs = System.currentTimeMillis();
        List<String> found = new ArrayList<>();
        try (RestoreTarget target = RestoreTarget.connect(cluster.config().with("default.api.timeout.ms", "30000"))) {
            // Log starts count from when the backup saw them, so wait for a full cycle after the last trim.
            awaitBackup();
            awaitBackup();
            backup.stop();
            following.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            Repository repository = Repository.open(store, null);
            RestoreOptions options =
                    RestoreOptions.defaults().withTopics(Pattern.compile(topic + "|" + compactedTopic));
            RestoreOptions lenient = options.with(RestoreOptions.Flag.ALLOW_GAPS);
            // A clock that jumped ahead leaves arrival times in the future.
            boolean clocksMayJump = cluster.setup().hasSeams();
            RestoreOptions atEnd = clocksMayJump ? lenient.withTime(Long.MAX_VALUE / 2) : options;
            Restore.prepare(repository, target, atEnd.withScratchPrefix(AT_END)).run();
            found.addAll(new RestoredHistory(history, values(AT_END + topic)).differencesAtEnd());
            if (!table(compactedTopic).equals(table(AT_END + compactedTopic))) {
                found.add("the restored compacted topic has other latest values than its source");
            }
            found.addAll(groupDifferences(topic));
            if (!clocksMayJump && !history.sends().isEmpty()) {
                long midNanos = history.sends().get(history.sends().size() / 2).completedNanos();
                // The trimmer and the cleaner outrun the backup, so gaps are expected in their partitions.
                Restore.prepare(
                                repository,
                                target,
                                lenient.withTime(nowMs - (nowNanos - midNanos) / 1_000_000)
                                        .withScratchPrefix(MIDWAY))
                        .run();
                found.addAll(new RestoredHistory(history, values(MIDWAY + topic))
                        .differencesBetween(midNanos - SLACK_NANOS, midNanos + SLACK_NANOS));
            }
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            found.add("the backup or its restore failed: " + e);
        }
        return found;
    }

    private void awaitBackup() {
        long nowMs = System.currentTimeMillis();
        ProcessCluster.await(
                "the backup to catch up",
                LIMIT,
                () -> following.isDone() || backup.status().lastRestorableMs() >= nowMs);
    }

    private List<String> groupDifferences(String topic) {
        Map<String, Long> source = new TreeMap<>();
        Map<String, Long> restored = new TreeMap<>();
        try (GroupAdmin groups = GroupAdmin.create(cluster.config())) {
            for (GroupListing group : groups.listGroups()) {
                groups.lag(groups.describeGroup(group.getGroupId())).forEach((partition, lag) -> {
                    String key = group.getGroupId() + "/" + partition.partition();
                    if (partition.topic().equals(topic)) {
                        source.put(AT_END + key, Math.min(lag.committedOffset(), lag.endOffset()));
                    } else if (partition.topic().equals(AT_END + topic)) {
                        restored.put(key, lag.committedOffset());
                    }
                });
            }
        }
        return source.equals(restored)
                ? List.of()
                : List.of("the group offsets are " + restored + " instead of " + source);
    }

    private SortedMap<Integer, List<Seen>> values(String topic) {
        SortedMap<Integer, List<Seen>> values = new TreeMap<>();
        read(topic)
                .forEach((partition, records) -> values.put(
                        partition,
                        records.stream()
                                .map(record -> new Seen(
                                        record.offset(),
                                        ByteBuffer.wrap(Objects.requireNonNull(record.value()))
                                                .getLong()))
                                .toList()));
        return values;
    }

    private Map<ByteBuffer, ByteBuffer> table(String topic) {
        Map<ByteBuffer, ByteBuffer> table = new HashMap<>();
        read(topic).values().stream()
                .flatMap(List::stream)
                .forEach(record -> table.compute(
                        ByteBuffer.wrap(Objects.requireNonNull(record.key())),
                        (key, old) -> record.value() == null ? null : ByteBuffer.wrap(record.value())));
        return table;
    }

    private Map<Integer, List<ConsumerRecord>> read(String topic) {
        Map<Integer, List<ConsumerRecord>> records = new TreeMap<>();
        try (Consumer consumer = Consumer.create(cluster.config().with("max.poll.records", "100000"))) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic);
            partitions.forEach(partition -> records.put(partition.partition(), new ArrayList<>()));
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            ProcessCluster.await("the end of " + topic, LIMIT, () -> {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record -> Objects.requireNonNull(records.get(record.partition()))
                                .add(record));
                return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
            });
        }
        return records;
    }

    @Override
    public void close() {
        backup.close();
        thread.shutdownNow();
    }
}
