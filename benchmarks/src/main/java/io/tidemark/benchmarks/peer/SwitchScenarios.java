// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import io.tidemark.benchmarks.load.LoadProducer;
import io.tidemark.benchmarks.load.MirrorPair;
import io.tidemark.benchmarks.load.ProducerSettings;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionState;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.MirrorSwitchOptions;
import io.tidemark.v1.SwitchMirrorRequest;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongPredicate;

/** Measures what a failover makes a group read again, and what a failback copies. Each scenario uses up its pair. */
public final class SwitchScenarios {
    private static final String NAME = MirrorPair.TOPIC.name();
    private static final int PARTITIONS = MirrorPair.TOPIC.partitionCount();
    private static final int VALUE_BYTES = 1_000;
    private static final Duration LIMIT = Duration.ofMinutes(30);
    private static final ProducerSettings PRODUCER = new ProducerSettings(128 << 10, 5);

    private final TidemarkMirrorPair pair;
    private final byte[] value = new byte[VALUE_BYTES];

    /** For a started pair that counts its traffic. */
    public SwitchScenarios(TidemarkMirrorPair pair) {
        this.pair = pair;
        new Random(1).nextBytes(value);
    }

    /** Kills the source while a producer writes as fast as it can and a group reads. Returns the figures by name. */
    public Map<String, Double> reread(Duration load, int commitIntervalMs, int idleGroups, Duration roundTrip)
            throws InterruptedException {
        ClientConfig config = pair.sourceConfig()
                .with("group.id", NAME)
                .with("auto.offset.reset", "earliest")
                .with("enable.auto.commit", "true")
                .with("auto.commit.interval.ms", String.valueOf(commitIntervalMs));
        GroupConsumer group = GroupConsumer.create(config);
        Producer producer = producer(pair.sourceConfig());
        AtomicBoolean writing = new AtomicBoolean(true);
        long[] processed = new long[PARTITIONS];
        try (GroupAdmin groups = GroupAdmin.create(pair.targetConfig())) {
            group.subscribe(List.of(NAME));
            write(pair.sourceConfig(), PARTITIONS);
            Waiting.until("the group's first mirrored offsets", LIMIT, () -> {
                poll(group, processed);
                return groups.describeGroup(NAME).getOffsetsCount() == PARTITIONS;
            });
            addIdleGroups(idleGroups);
            pair.setRoundTrip(roundTrip);
            CompletableFuture<?> writer =
                    CompletableFuture.runAsync(() -> send(new TidemarkProducer(producer), index -> writing.get()));
            for (long endNanos = System.nanoTime() + load.toNanos(); System.nanoTime() < endNanos; ) {
                poll(group, processed);
            }
            if (writer.isDone()) {
                writer.join();
            }
            pair.killSource();
            return rereadAfterFailover(groups, processed, load);
        } finally {
            writing.set(false);
            producer.close(Duration.ZERO);
            group.close(Duration.ZERO);
        }
    }

    private void addIdleGroups(int count) {
        try (GroupAdmin groups = GroupAdmin.create(pair.sourceConfig())) {
            for (int number = 0; number < count; number++) {
                groups.alterGroupOffsets(
                        "idle-" + number, Map.of(new TopicPartition(NAME, 0), new OffsetAndMetadata(0)));
            }
        }
    }

    private Map<String, Double> rereadAfterFailover(GroupAdmin groups, long[] processed, Duration load) {
        try (Admin target = Admin.create(pair.targetConfig())) {
            List<MirrorPartitionStatus> forks = target.mirrors().failover(NAME).getPartitionsList();
            long reread = 0;
            for (CommittedOffset resumed : groups.describeGroup(NAME).getOffsetsList()) {
                int partition = resumed.getPartition();
                long limit = Math.min(processed[partition], forks.get(partition).getForkOffset());
                require(resumed.getOffset() <= limit, "the group would skip records of partition " + partition);
                reread += limit - resumed.getOffset();
            }
            double readPerSecond = Arrays.stream(processed).sum() * 1e3 / load.toMillis();
            double copiedPerSecond = forks.stream()
                            .mapToLong(MirrorPartitionStatus::getForkOffset)
                            .sum()
                    * 1e3
                    / load.toMillis();
            Map<String, Double> figures = new LinkedHashMap<>();
            figures.put("records read per second", readPerSecond);
            figures.put("records mirrored per second", copiedPerSecond);
            figures.put("records read again", (double) reread);
            figures.put("seconds of records read again", reread / Math.min(readPerSecond, copiedPerSecond));
            return figures;
        }
    }

    /** Fails over and back, after both sides have taken {@code newRecords} of their own. Returns the figures by name. */
    public Map<String, Double> failback(long topicMb, int newRecords) throws InterruptedException {
        write(pair.sourceConfig(), topicMb * 1_000_000 / VALUE_BYTES);
        awaitEqualEnds();
        try (Admin target = Admin.create(pair.targetConfig())) {
            pair.setPaused(true);
            Waiting.until("the pause", LIMIT, () -> target.mirrors().describe(NAME).getPartitionsList().stream()
                    .allMatch(status -> status.getState() == MirrorPartitionState.MIRROR_PARTITION_STATE_PAUSED));
            write(pair.sourceConfig(), newRecords);
            target.mirrors().failover(NAME);
            // One more for each partition, so that equal ends cannot stem from the old tail.
            write(pair.targetConfig(), newRecords + PARTITIONS);
            long bytesBefore = pair.trafficBytes();
            long startNanos = System.nanoTime();
            target.mirrors()
                    .submit(SwitchMirrorRequest.newBuilder()
                            .setName(NAME)
                            .setKind(MirrorSwitch.MIRROR_SWITCH_FAILBACK)
                            .setOptions(MirrorSwitchOptions.newBuilder().setIncremental(true))
                            .setExecute(true)
                            .build());
            MirrorLink link = target.mirrors().awaitSwitch(NAME, LIMIT).getLink();
            require(link.getFullCopiesCount() == 0, String.join(" ", link.getFullCopiesList()));
            awaitEqualEnds();
            Map<String, Double> figures = new LinkedHashMap<>();
            figures.put("failback traffic, MB", (pair.trafficBytes() - bytesBefore) / 1e6);
            figures.put("failback until caught up, s", (System.nanoTime() - startNanos) / 1e9);
            figures.put("unmirrored records kept", (double) link.getTailsList().stream()
                    .mapToLong(tail -> tail.getEndOffset() - tail.getForkOffset())
                    .sum());
            return figures;
        }
    }

    private void awaitEqualEnds() throws InterruptedException {
        Waiting.until("equal logs", LIMIT, () -> pair.sourceEnds().equals(pair.targetEnds()));
    }

    private static void poll(GroupConsumer group, long[] processed) {
        group.poll(Duration.ofMillis(10)).forEach(record -> processed[record.partition()] = record.offset() + 1);
    }

    private void write(ClientConfig cluster, long records) {
        try (LoadProducer producer = new TidemarkProducer(producer(cluster))) {
            LongAdder failed = send(producer, index -> index < records);
            producer.flush();
            require(failed.sum() == 0, failed.sum() + " writes failed");
        }
    }

    /** Returns the counter of failed writes. */
    private LongAdder send(LoadProducer producer, LongPredicate continues) {
        LongAdder failed = new LongAdder();
        for (long index = 0; continues.test(index); index++) {
            producer.send(NAME, (int) (index % PARTITIONS), value, failure -> failed.add(failure == null ? 0 : 1));
        }
        return failed;
    }

    private static Producer producer(ClientConfig cluster) {
        Map<String, String> settings = new LinkedHashMap<>(PRODUCER.values());
        settings.putAll(cluster.values());
        return Producer.create(new ClientConfig(settings));
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalStateException(message);
        }
    }
}
