// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.integration.mirror.LinkSite.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.Restore;
import io.tidemark.backup.restore.RestoreTarget;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.integration.Polling;
import io.tidemark.v1.MirrorPartitionState;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.OffsetGaps;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kafka Streams with {@code exactly_once_v2} keeps its RocksDB directories through a loss of history. Every store, active or standby,
 * must then equal a recount of the surviving input. A key's partition is the key modulo 3.
 */
@Tag("full")
@Timeout(600)
class StreamsStateTest {
    private static final String LINK = "dr";
    private static final String INPUT = "events";
    private static final String OUTPUT = "totals";
    private static final int PARTITIONS = 3;
    /** With a broker's default delay, instances that start together join one rebalance, before any of them reads a changelog. */
    private static final Map<String, String> SETTINGS = Map.of(
            "offsets.topic.num.partitions", "1",
            "transaction.state.log.num.partitions", "1",
            "group.initial.rebalance.delay.ms", "3000");

    private final LinkSite east = new LinkSite(1, SETTINGS);
    private final MovableName name = new MovableName(east.cluster.kafkaBootstrap());
    private final List<StreamsHost> hosts = new ArrayList<>();

    @TempDir
    Path directory;

    StreamsStateTest() throws IOException {
        east.admin.createTopic(INPUT, PARTITIONS, 0, Map.of());
        east.create(OUTPUT);
    }

    @AfterEach
    void stop() {
        try (east;
                name) {
            hosts.forEach(StreamsHost::close);
        }
    }

    @Test
    void storesAreExactAfterAFailoverAndAnIncrementalFailback() throws Exception {
        failOverAndBack(true);
    }

    @Test
    void storesAreExactAfterAFailoverAndAFullFailback() throws Exception {
        failOverAndBack(false);
    }

    @Test
    void storesAreExactAfterARestore() throws Exception {
        StreamsHost stopped = start("stopped");
        StreamsHost killed = start("killed");
        process(east, hosts, 0, 1, 2);
        MemoryStore store = new MemoryStore();
        try (Backup backup = Backup.create(east.cluster.clientConfig(), store, BackupOptions.defaults())) {
            backup.runOnce();
        }
        process(east, hosts, 1, 2, 4, 5);
        process(east, hosts, 2, 8);
        stopped.stop();
        killed.kill();
        eventually(() -> assertThat(applications(hosts))
                .allMatch(group -> east.groups.describeGroup(group).getMembersCount() == 0));

        try (RestoreTarget target = RestoreTarget.connect(east.cluster.clientConfig())) {
            RestoreOptions replace = RestoreOptions.defaults().with(RestoreOptions.Flag.REPLACE);
            Restore.prepare(Repository.open(store, null), target, replace).run();
        }
        stopped.start();
        killed.start();

        process(east, hosts, 0, 1, 2, 12, 13, 14);
        assertThat(recount(east)).containsOnlyKeys(0, 1, 2, 12, 13, 14);
        assertRebuiltOnly(stopped, 1, 2);
    }

    private void failOverAndBack(boolean incremental) throws Exception {
        StreamsHost running = start("running");
        StreamsHost stopped = start("stopped");
        StreamsHost killed = start("killed");
        StreamsHost away = start("away");
        try (LinkSite west = new LinkSite(1, SETTINGS)) {
            diverge(west);
            stopped.stop();
            away.stop();
            killed.kill();
            east.cluster.kill(1);

            west.mirrors.failover(LINK);
            name.moveTo(west.cluster.kafkaBootstrap());
            stopped.start();
            killed.start();

            process(west, List.of(running, stopped, killed), 0, 1, 2, 12, 13, 14);
            assertThat(recount(west)).containsKeys(4, 5).doesNotContainKeys(8, 11);
            assertRebuiltOnly(stopped, 1, 2);

            stopped.stop();
            killed.kill();
            switchBack(west, incremental);
            stopped.start();
            killed.start();
            away.start();

            process(east, hosts, 0, 1, 2, 15, 16, 17);
            assertThat(recount(east)).containsKeys(12, 13, 14).doesNotContainKeys(8, 11);
            assertThat(stopped.rebuilt()).isEmpty();
            assertRebuiltOnly(away, 1, 2);
        }
    }

    private StreamsHost start(String fate) throws IOException {
        StreamsHost host = new StreamsHost(fate, directory, name.address());
        hosts.add(host);
        host.start();
        return host;
    }

    /**
     * Leaves the stores of partition 0 in the common history, those of 1 among copied transactions that a failover drops, and those
     * of 2 beyond the fork. Each step has two transactions, because a killed store lacks its last one.
     */
    private void diverge(LinkSite west) throws IOException {
        west.mirrors.create(MirrorSpec.newBuilder()
                .setName(LINK)
                .setSource(east.cluster.bootstrapServers())
                .setRedirectClients(true)
                .build());
        process(east, hosts, 0, 1, 2);
        eventually(() -> assertThat(applications(hosts)).allMatch(group -> committed(west, group) == 3));

        // An open transaction in the output holds the consistency point back, while the changelogs are still copied.
        try (TransactionalProducer stuck = TransactionalProducer.create(east.cluster
                .clientConfig()
                .with("transactional.id", "stuck")
                .with("transaction.timeout.ms", "600000"))) {
            stuck.begin();
            stuck.send(LinkSite.record(OUTPUT, "open")).join();
            process(east, hosts, 1, 2);
            process(east, hosts, 4, 5);
            awaitCopied(west);
            west.pause(LINK);
            stuck.abort();
        }
        process(east, hosts, 2, 8);
        process(east, hosts, 11);
    }

    /** Waits until the mirror has all of the input and the changelogs. */
    private void awaitCopied(LinkSite west) {
        try (Consumer source = Consumer.create(east.cluster.clientConfig())) {
            eventually(() -> {
                Map<TopicPartition, Long> ends = new HashMap<>();
                for (MirrorPartitionStatus copy : west.mirrors.describe(LINK).getPartitionsList()) {
                    if (!copy.getTopic().equals(OUTPUT)) {
                        ends.put(new TopicPartition(copy.getTopic(), copy.getPartition()), copy.getEndOffset());
                    }
                }
                assertThat(ends)
                        .hasSize(PARTITIONS * (1 + applications(hosts).size()))
                        .isEqualTo(source.endOffsets(ends.keySet()));
            });
        }
    }

    private void switchBack(LinkSite west, boolean incremental) {
        east.startStoppedNodes();
        if (incremental) {
            // Compacted topics, and so the changelogs, are still copied in full.
            assertThat(west.failBackIncrementally(LINK).getFullCopiesList()).noneMatch(line -> line.startsWith(INPUT));
        } else {
            eventually(() -> assertThat(west.mirrors.describe(LINK).getLink().getSourceFenced())
                    .isTrue());
            west.mirrors.failback(LINK);
        }
        eventually(() -> assertThat(east.mirrors.describe(LINK).getPartitionsList())
                .hasSize(PARTITIONS * (1 + applications(hosts).size()) + 1)
                .allMatch(copy -> copy.getState() == MirrorPartitionState.MIRROR_PARTITION_STATE_COPYING));
        east.mirrors.switchover(LINK);
        name.moveTo(east.cluster.kafkaBootstrap());
    }

    /** Writes the keys, and waits until these hosts have committed all input, and all their stores equal its recount. */
    private static void process(LinkSite site, List<StreamsHost> active, int... keys) throws IOException {
        try (Producer producer = Producer.create(site.cluster.clientConfig())) {
            for (int key : keys) {
                byte[] text = String.valueOf(key).getBytes(StandardCharsets.UTF_8);
                producer.send(new ProducerRecord(
                                INPUT, OptionalInt.of(key % PARTITIONS), OptionalLong.empty(), text, text, List.of()))
                        .join();
            }
        }
        Map<Integer, Long> counts = recount(site);
        long total = counts.values().stream().mapToLong(Long::longValue).sum();
        try {
            Polling.await()
                    .atMost(Duration.ofMinutes(2))
                    .pollInterval(Duration.ofMillis(250))
                    .ignoreExceptionsInstanceOf(RuntimeException.class)
                    .untilAsserted(() -> {
                        Map<String, String> wrong = new TreeMap<>();
                        for (StreamsHost host : active) {
                            host.restartIdleInstances();
                            wrong.putAll(host.stores());
                        }
                        wrong.values().removeIf(counts.toString()::equals);
                        assertThat(wrong)
                                .as("stores that differ from %s", counts)
                                .isEmpty();
                        assertThat(applications(active)).allMatch(group -> committed(site, group) == total);
                    });
        } catch (ConditionTimeoutException timeout) {
            for (StreamsHost host : active) {
                System.out.println(host.output());
            }
            throw timeout;
        }
    }

    private static Map<Integer, Long> recount(LinkSite site) {
        List<TopicPartition> partitions = IntStream.range(0, PARTITIONS)
                .mapToObj(number -> new TopicPartition(INPUT, number))
                .toList();
        Map<Integer, Long> counts = new TreeMap<>();
        try (Consumer consumer = Consumer.create(site.cluster.clientConfig())) {
            consumer.assign(partitions);
            partitions.forEach(partition -> consumer.seek(partition, 0));
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            eventually(() -> {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record -> counts.merge(Integer.valueOf(LinkSite.text(record)), 1L, Long::sum));
                ends.forEach((partition, end) ->
                        assertThat(consumer.position(partition)).isEqualTo(end));
            });
        }
        return counts;
    }

    /** The records of the input that a group has passed. */
    private static long committed(LinkSite site, String group) {
        TopicStatus status = site.topic(INPUT).getStatus();
        return site.groups.describeGroup(group).getOffsetsList().stream()
                .filter(offset -> offset.getTopic().equals(INPUT))
                .mapToLong(offset ->
                        offset.getOffset() - OffsetGaps.count(status, offset.getPartition(), 0, offset.getOffset()))
                .sum();
    }

    private static List<String> applications(List<StreamsHost> hosts) {
        return hosts.stream().flatMap(host -> host.applications.stream()).toList();
    }

    /** An instance with an idle task has had its state deleted, so it rebuilds the other partitions too. */
    private static void assertRebuiltOnly(StreamsHost host, Integer... partitions) throws IOException {
        List<String> wiped = IdleTasks.in(host.output()).stream()
                .map(IdleTasks.Task::instance)
                .toList();
        assertThat(host.rebuilt())
                .as("rebuilt partitions; the output:%n%s", host.output())
                .hasSize(host.instanceCount())
                .allSatisfy((instance, rebuilt) ->
                        assertThat(rebuilt).isEqualTo(wiped.contains(instance) ? Set.of(0, 1, 2) : Set.of(partitions)));
    }
}
