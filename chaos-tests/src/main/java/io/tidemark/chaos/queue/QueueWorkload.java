// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.tidemark.chaos.process.NodePlan;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.chaos.queue.Delivery.Job;
import io.tidemark.chaos.runner.Run;
import io.tidemark.chaos.workload.KafkaConfigs;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Writes jobs during a chaos run, which one share group consumes with the Java client, kafka-clients and bare gRPC
 * streams. Afterwards the queue must drain, and {@link QueueChecker} checks its history.
 */
public final class QueueWorkload implements AutoCloseable {
    /** The node setting that lets locks expire within a run. */
    public static final String LOCK_SETTING = "group.share.record.lock.duration.ms";

    /** The value of {@link #LOCK_SETTING}. */
    public static final int LOCK_MS = 2_000;

    static final String TOPIC = "jobs";
    static final String GROUP = "workers";
    static final int PARTITIONS = 3;

    private static final String PROPERTY = "QueuesDeliverEachJob";
    private static final String DEAD_LETTERS = "dlq.jobs";
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Duration WRITE_PAUSE = Duration.ofMillis(40);
    private static final int JOBS_PER_WRITE = 6;
    private static final int ACCEPTS_MIN = 10;

    private final ProcessCluster cluster;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Set<Job> written = ConcurrentHashMap.newKeySet();
    private final List<Member> members = new ArrayList<>();
    private final List<Future<?>> writing = new ArrayList<>();
    private final List<Future<?>> working = new ArrayList<>();
    private volatile boolean isWriting = true;

    /** A workload that has not started. */
    public QueueWorkload(ProcessCluster cluster) {
        this.cluster = cluster;
    }

    /** Creates the topics with the run's configs, and starts the writer and the members. */
    public void start(Map<String, String> runConfigs, long seed) {
        cluster.createTopic(TOPIC, PARTITIONS, runConfigs);
        Map<String, String> configs = new HashMap<>(runConfigs);
        configs.put("errors.deadletterqueue.group.enable", "true");
        cluster.createTopic(DEAD_LETTERS, 1, configs);
        try (GroupAdmin admin = GroupAdmin.create(cluster.config())) {
            admin.alterGroupConfigs(
                    GROUP,
                    Map.of("share.auto.offset.reset", "earliest", "errors.deadletterqueue.topic.name", DEAD_LETTERS),
                    List.of());
        }
        String bootstrap = cluster.nodes().stream()
                .map(node -> cluster.setup().hasKafka() ? node.kafkaAddress() : node.address())
                .collect(Collectors.joining(","));
        members.add(LibraryMember.ofJava(seed, cluster.config()));
        members.add(LibraryMember.ofKafka(seed + 1, KafkaConfigs.of(cluster.config(), bootstrap)));
        ByteString topicId = cluster.describe(TOPIC).getTopicId();
        for (NodePlan node : cluster.nodes()) {
            for (int i = 0; i < 2; i++) {
                members.add(new WireMember("wire", seed + members.size(), node.address(), cluster.config(), topicId));
            }
        }
        members.forEach(member -> working.add(threads.submit(() -> {
            member.run();
            return null;
        })));
        writing.add(threads.submit(this::write));
    }

    private void write() {
        try (Producer producer = Producer.create(cluster.config())) {
            for (int round = 0; isWriting; round++) {
                OptionalInt partition = OptionalInt.of(round % PARTITIONS);
                for (int i = 0; i < JOBS_PER_WRITE; i++) {
                    var unused = producer.send(new ProducerRecord(
                                    TOPIC, partition, OptionalLong.empty(), null, new byte[8], List.of()))
                            .thenAccept(stored -> written.add(new Job(stored.partition(), stored.offset())));
                }
                LockSupport.parkNanos(WRITE_PAUSE.toNanos());
            }
        }
    }

    /**
     * Waits until every replica of the jobs and the dead letters is in sync.
     *
     * @throws IllegalStateException if one is not within the limit
     */
    public void awaitInSync(Duration limit) {
        cluster.awaitWhole(TOPIC, limit);
        cluster.awaitWhole(DEAD_LETTERS, limit);
    }

    /**
     * Lets the queue drain, stops the members and checks the history, which goes to {@code queue.txt} in the run's directory.
     *
     * @throws IllegalStateException if a client fails or hangs, or the queue does not drain
     */
    public void finish(Run run) throws IOException, InterruptedException {
        isWriting = false;
        members.forEach(Member::calm);
        try {
            join(writing);
            awaitDrained();
        } finally {
            members.forEach(Member::stop);
            join(working);
        }
        List<Delivery> deliveries =
                members.stream().flatMap(member -> member.deliveries.stream()).toList();
        Files.write(
                run.directory().resolve("queue.txt"),
                deliveries.stream().map(Delivery::toString).toList());
        Set<Job> letters = deadLetters();
        QueueChecker.check(written, deliveries, letters)
                .forEach((anomaly, examples) ->
                        examples.forEach(each -> run.violation(PROPERTY, anomaly + ": " + each)));
        run.count("jobs written", written.size());
        run.count("jobs with dead letters", letters.size());
        members.stream().map(member -> member.name).distinct().forEach(name -> {
            long accepts = deliveries.stream()
                    .filter(each -> each.member().equals(name) && each.outcome() == Delivery.Outcome.ACCEPTED)
                    .count();
            run.count("jobs accepted by " + name + " members", accepts);
            if (accepts < ACCEPTS_MIN) {
                run.unproven("the " + name + " members accepted fewer than " + ACCEPTS_MIN + " jobs");
            }
        });
    }

    private static void join(List<Future<?>> clients) throws InterruptedException {
        for (Future<?> client : clients) {
            try {
                client.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException failed) {
                throw new IllegalStateException("a client of the queue failed or hangs", failed);
            }
        }
    }

    private void awaitDrained() {
        try (Consumer consumer = Consumer.create(cluster.config());
                GroupAdmin admin = GroupAdmin.create(cluster.config())) {
            Map<TopicPartition, Long> ends = consumer.endOffsets(IntStream.range(0, PARTITIONS)
                    .mapToObj(number -> new TopicPartition(TOPIC, number))
                    .toList());
            ProcessCluster.await("the queue to drain", LIMIT, () -> hasReached(admin, ends));
        }
    }

    private static boolean hasReached(GroupAdmin admin, Map<TopicPartition, Long> ends) {
        Map<Integer, Long> starts = new HashMap<>();
        try {
            admin.describeGroup(GROUP)
                    .getOffsetsList()
                    .forEach(each -> starts.put(each.getPartition(), each.getOffset()));
        } catch (TidemarkException failed) {
            return false;
        }
        return ends.entrySet().stream()
                .allMatch(end -> starts.getOrDefault(end.getKey().partition(), 0L) >= end.getValue());
    }

    private Set<Job> deadLetters() {
        Set<Job> jobs = new HashSet<>();
        TopicPartition partition = new TopicPartition(DEAD_LETTERS, 0);
        try (Consumer consumer = Consumer.create(cluster.config())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = Objects.requireNonNull(
                    consumer.endOffsets(List.of(partition)).get(partition));
            ProcessCluster.await("the dead letters", LIMIT, () -> {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(letter ->
                                jobs.add(new Job((int) header(letter, "partition"), header(letter, "offset"))));
                return consumer.position(partition) >= end;
            });
        }
        return jobs;
    }

    private static long header(ConsumerRecord letter, String name) {
        return letter.headers().stream()
                .filter(header -> header.key().equals("__dlq.errors." + name))
                .mapToLong(header -> Long.parseLong(new String(Objects.requireNonNull(header.value()), UTF_8)))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        isWriting = false;
        members.forEach(Member::stop);
        threads.shutdownNow();
    }
}
