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
import io.tidemark.client.consumer.Acknowledgement;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ShareConsumer;
import io.tidemark.client.consumer.ShareRecord;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.integration.Polling;
import io.tidemark.record.CommitTimes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Seeded histories of a work queue, which race with a link or a backup. Workers write each job's output in a transaction and then
 * accept the job. Afterwards, every job that the other site has must have its output there or be delivered there.
 */
@Tag("full")
@Timeout(43_200)
class QueueHistoryTest {
    private static final Map<String, String> SETTINGS =
            Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1");
    private static final int PARTITIONS = 2;
    private static final int STEPS = 80;
    private static final LinkSite EAST = new LinkSite(1, SETTINGS);
    private static final LinkSite WEST = new LinkSite(1, SETTINGS);

    private enum Ending {
        FAILOVER,
        SWITCHOVER,
        RESTORE
    }

    @AfterAll
    static void stop() {
        try (EAST) {
            WEST.close();
        }
    }

    @Test
    void newHistoriesSkipNoJobAndForgetNoCopiedAccept() {
        long first = Long.getLong("recovery.seed", System.currentTimeMillis());
        int count = Integer.getInteger("recovery.histories", 6);
        Instant end = Instant.now().plusSeconds(Integer.getInteger("recovery.seconds", Integer.MAX_VALUE));
        for (int done = 0; done < count && Instant.now().isBefore(end); done++) {
            run(first + done);
            System.out.println((done + 1) + " histories so far");
        }
    }

    private static void run(long seed) {
        try (History history = new History(seed)) {
            history.run();
        } catch (AssertionError | RuntimeException failed) {
            System.out.println("VIOLATION in seed " + seed + ": " + failed);
            throw failed;
        } finally {
            WEST.deleteLinks();
            EAST.deleteLinks();
        }
    }

    private static final class History implements AutoCloseable {
        private final Random random;
        private final Ending ending;
        private final String queue;
        private final String output;
        private final MemoryStore store = new MemoryStore();
        private final Producer jobs = Producer.create(EAST.cluster.clientConfig());
        private final TransactionalProducer outputs;
        private final TransactionalProducer stuck;
        private final List<ShareConsumer> workers = new ArrayList<>();
        private final List<Held> held = new ArrayList<>();
        private final Set<String> accepted = new TreeSet<>();

        /** The accepts that are known to have reached the copy. */
        private Set<String> copied = Set.of();

        private boolean isStuck;
        private int written;

        private record Held(ShareConsumer worker, ShareRecord job) {}

        History(long seed) {
            random = new Random(seed);
            ending = List.of(Ending.values()).get(Math.floorMod(seed, Ending.values().length));
            queue = "q" + seed + "q";
            output = queue + "-out";
            outputs = TransactionalProducer.create(EAST.cluster.clientConfig().with("transactional.id", output));
            stuck = TransactionalProducer.create(EAST.cluster
                    .clientConfig()
                    .with("transactional.id", queue)
                    .with("transaction.timeout.ms", "600000"));
        }

        void run() {
            begin();
            for (int step = 0; step < STEPS; step++) {
                if (step == STEPS / 2) {
                    settle();
                }
                step();
            }
            end();
            List<String> delivered = drain();
            Set<String> done = read(output, 1);
            assertThat(read(queue, PARTITIONS))
                    .as("%s of %s: jobs that have no output and were not delivered", ending, queue)
                    .filteredOn(job -> !done.contains(job) && !delivered.contains(job))
                    .isEmpty();
            assertThat(delivered).as("%s of %s: repeated jobs", ending, queue).noneMatch(copied::contains);
        }

        private void begin() {
            EAST.admin.createTopic(queue, PARTITIONS, 1, Map.of());
            EAST.create(output);
            EAST.groups.alterGroupConfigs(
                    queue,
                    Map.of(
                            "share.auto.offset.reset",
                            "earliest",
                            "share.delivery.count.limit",
                            "10",
                            "share.record.lock.duration.ms",
                            "60000"),
                    List.of());
            if (ending != Ending.RESTORE) {
                WEST.mirrors.create(EAST.spec(queue).build());
            }
            workers.addAll(List.of(worker(EAST), worker(EAST)));
        }

        private ShareConsumer worker(LinkSite site) {
            ShareConsumer worker = ShareConsumer.create(site.cluster
                    .clientConfig()
                    .with("group.id", queue)
                    .with("max.poll.records", "3")
                    .with("fetch.max.wait.ms", "10"));
            worker.subscribe(List.of(queue));
            return worker;
        }

        private void step() {
            int dice = random.nextInt(20);
            if (dice < 6) {
                jobs.send(record(queue, random.nextInt(PARTITIONS), "job" + written++))
                        .join();
            } else if (dice < 11 || held.isEmpty()) {
                ShareConsumer worker = workers.get(random.nextInt(workers.size()));
                worker.poll(Duration.ofMillis(50)).forEach(job -> held.add(new Held(worker, job)));
            } else if (dice < 19) {
                process(held.remove(random.nextInt(held.size())), random.nextInt(4) > 0);
            } else {
                setStuck(!isStuck);
            }
        }

        private void process(Held next, boolean succeeds) {
            String job = LinkSite.text(next.job().record());
            outputs.begin();
            outputs.send(record(output, 0, job)).join();
            if (succeeds || next.job().deliveryCount() > 3) {
                outputs.commit();
                next.worker().acknowledge(next.job(), Acknowledgement.ACCEPT);
                accepted.add(job);
            } else {
                outputs.abort();
                next.worker().acknowledge(next.job(), Acknowledgement.RELEASE);
            }
            next.worker().commitSync();
        }

        /** An open transaction keeps later outputs from being copied, while the accepts are. */
        private void setStuck(boolean wanted) {
            if (wanted && !isStuck) {
                stuck.begin();
                stuck.send(record(output, 0, "stuck")).join();
            } else if (!wanted && isStuck) {
                stuck.abort();
            }
            isStuck = wanted;
        }

        /** Makes sure that the copy has all accepts so far. */
        private void settle() {
            setStuck(false);
            Polling.await().until(() -> {
                step();
                return !accepted.isEmpty();
            });
            setStuck(false);
            if (ending == Ending.RESTORE) {
                // The restored time lies before the end of the backup by the clock error, and so does its state.
                long settledMs = System.currentTimeMillis() + 4 * CommitTimes.CLOCK_ERROR_MS;
                Polling.await().until(() -> System.currentTimeMillis() > settledMs);
                backUp();
            } else {
                eventually(() -> assertThat(states(WEST)).isEqualTo(states(EAST)));
                eventually(() -> assertThat(WEST.groups.listGroupConfigs().getGroupsList())
                        .anyMatch(row -> row.getGroupId().equals(queue)));
            }
            copied = Set.copyOf(accepted);
        }

        private List<String> states(LinkSite site) {
            return site.groups.describeGroup(queue).getOffsetsList().stream()
                    .map(each -> each.getPartition() + " " + each.getOffset() + " " + each.getShare())
                    .toList();
        }

        private void backUp() {
            BackupOptions options = BackupOptions.defaults();
            try (Backup backup = Backup.create(EAST.cluster.clientConfig(), store, options)) {
                backup.runOnce();
            }
        }

        private void end() {
            switch (ending) {
                case FAILOVER -> WEST.mirrors.failover(queue);
                case SWITCHOVER -> {
                    setStuck(false);
                    workers.forEach(ShareConsumer::close);
                    WEST.mirrors.switchover(queue);
                    copied = accepted;
                }
                case RESTORE -> {
                    // A single backup run waits for the transactions that were open at its start.
                    setStuck(false);
                    backUp();
                    try (RestoreTarget target = RestoreTarget.connect(WEST.cluster.clientConfig())) {
                        RestoreOptions options = RestoreOptions.defaults().withTopics(Pattern.compile(queue + ".*"));
                        Restore.prepare(Repository.open(store, null), target, options)
                                .run();
                    }
                }
            }
        }

        /** A new job in each partition marks the end of what is left. */
        private List<String> drain() {
            List<String> last = IntStream.range(0, PARTITIONS)
                    .mapToObj(number -> "last" + number)
                    .toList();
            List<String> delivered = new ArrayList<>();
            try (Producer producer = Producer.create(WEST.cluster.clientConfig());
                    ShareConsumer worker = worker(WEST)) {
                IntStream.range(0, PARTITIONS).forEach(number -> producer.send(record(queue, number, last.get(number)))
                        .join());
                Polling.await().until(() -> {
                    // The jobs behind an offset gap come only once those before it are finished.
                    for (ShareRecord job : worker.poll(Duration.ofMillis(50))) {
                        delivered.add(LinkSite.text(job.record()));
                        worker.acknowledge(job, Acknowledgement.ACCEPT);
                    }
                    return delivered.containsAll(last);
                });
            }
            return delivered;
        }

        private static Set<String> read(String topic, int count) {
            List<TopicPartition> partitions = IntStream.range(0, count)
                    .mapToObj(number -> new TopicPartition(topic, number))
                    .toList();
            Set<String> values = new TreeSet<>();
            try (Consumer consumer = Consumer.create(WEST.cluster.clientConfig())) {
                consumer.assign(partitions);
                consumer.seekToBeginning(partitions);
                Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
                Polling.await().until(() -> {
                    consumer.poll(Duration.ofMillis(50)).forEach(record -> values.add(LinkSite.text(record)));
                    return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
                });
            }
            return values;
        }

        private static ProducerRecord record(String topic, int partition, String value) {
            byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
            return new ProducerRecord(topic, OptionalInt.of(partition), OptionalLong.empty(), null, bytes, List.of());
        }

        @Override
        public void close() {
            workers.forEach(ShareConsumer::close);
            jobs.close();
            outputs.close();
            stuck.close();
        }
    }
}
