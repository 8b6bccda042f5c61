// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.clients;

import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_ACCEPT;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_RENEW;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.share.AssignedPartition;
import io.tidemark.client.consumer.share.ShareDelivery;
import io.tidemark.client.consumer.share.ShareFetcher;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.engine.request.WireIds;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.simulator.simulation.cluster.Machine;
import io.tidemark.simulator.simulation.cluster.SimShares;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.v1.ShareFetchRequest;
import io.tidemark.v1.ShareHeartbeatRequest;
import io.tidemark.v1.ShareHeartbeatResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The only member of a share group, which reads a backlog from several leaders with the Java client's {@link ShareFetcher}. Some of its
 * jobs outlast a lock, and some polls are woken up at once. After either, it may end and start again.
 */
public final class SimShareWorker extends SimClient {
    public static final String TOPIC = "jobs";

    /** A leader acquires nothing for a new session until the coordinator has confirmed the partition's state. */
    public static final String AWAITS_STATE = "worker passes a partition whose state is delayed";

    /** In each partition. */
    public static final int JOBS = 16;

    private static final long SLOW_MS = SimShares.LOCK_MS + 200;
    private static final long RENEW_MS = SimShares.LOCK_MS / 3;

    /** A partition's turn can be lost to a wakeup, a restart or a slow start. */
    private static final int ROUNDS_MAX = 4;

    private final SimShareTransport transport = new SimShareTransport(this, this::wake);
    private final int pollRecords = prng().chance(0.7) ? 1 : (int) prng().between(2, 4);
    private final double commitChance = prng().chance(0.7) ? 1 : 0.3;

    /** How often the application has seen each job. */
    private final int[][] seen;

    /** For each partition, the polls that others have served since its last turn. */
    private final int[] passed;

    private ShareFetcher<ConsumerRecord> fetcher;
    private int starts;
    private boolean isFinished;

    /** The call that the application is in. */
    private @Nullable Call call;

    private record Call(BooleanSupplier step, Runnable then) {}

    public SimShareWorker(Stage stage, int node, int partitions) {
        super(stage, node);
        seen = new int[partitions][JOBS];
        passed = new int[partitions];
        fetcher = start();
        join(new Calls(this, 0, 0));
        tick();
    }

    /** Whether it has seen every job, and has ended. */
    public boolean isFinished() {
        return isFinished;
    }

    private ShareFetcher<ConsumerRecord> start() {
        ShareFetcher<ConsumerRecord> started = new ShareFetcher<>(
                ShareFetchRequest.newBuilder()
                        .setGroupId(SimShares.LONE)
                        .setMemberId("worker" + starts++ + "-" + prng().below(1_000))
                        .setMaxWaitMs(500)
                        .setMaxRecords(pollRecords)
                        .setExactMaxRecords(true)
                        .build(),
                5_000,
                transport);
        started.subscribe(List.of(TOPIC));
        return started;
    }

    /** One membership outlasts the run, and a leader does not ask whose it is. */
    private void join(Calls calls) {
        ShareHeartbeatRequest request = ShareHeartbeatRequest.newBuilder()
                .setGroupId(SimShares.LONE)
                .setMemberId("worker")
                .addTopics(TOPIC)
                .build();
        calls.repeat(
                new Calls.Request<ShareHeartbeatResponse>(
                        this::coordinator,
                        (broker, context, respond) -> broker.coordinators()
                                .reply(broker.coordinators().shareHeartbeat(context, request), respond),
                        ShareHeartbeatResponse::getError),
                Integer.MAX_VALUE,
                joined -> poll());
    }

    private @Nullable PartitionKey coordinator() {
        TopicImage offsets = topic(OffsetsTopic.NAME);
        return offsets == null
                ? null
                : new PartitionKey(
                        offsets.topicId(),
                        OffsetsTopic.partitionOf(
                                SimShares.LONE, offsets.partitions().size()));
    }

    /** What the client's own thread and the timeouts of its waits do. */
    private void tick() {
        if (fetcher.hasUnseen()) {
            fetcher.tend();
        }
        refreshWhenOld();
        wake();
        if (!isFinished) {
            after(ShareFetcher.STEP_MS, this::tick);
        }
    }

    private void after(long ms, Runnable action) {
        world().after(ms * 1000, this, World.CLIENT, action);
    }

    private void call(BooleanSupplier step, Runnable then) {
        call = new Call(step, then);
        wake();
    }

    private void wake() {
        Call current = call;
        if (current != null && current.step().getAsBoolean()) {
            call = null;
            after(0, current.then());
        }
    }

    private Map<NodeAddress, Set<AssignedPartition>> leaders() {
        Map<NodeAddress, Set<AssignedPartition>> leaders = new LinkedHashMap<>();
        TopicImage topic = topic(TOPIC);
        for (int number = 0; topic != null && number < topic.partitions().size(); number++) {
            if (topic.partitions().get(number).hasLeader()) {
                leaders.computeIfAbsent(
                                SimShareTransport.addressOf(
                                        topic.partitions().get(number).leader()),
                                none -> new LinkedHashSet<>())
                        .add(new AssignedPartition(WireIds.toWire(topic.topicId()), new TopicPartition(TOPIC, number)));
            }
        }
        return leaders;
    }

    private void poll() {
        if (Arrays.stream(seen).noneMatch(SimShareWorker::hasBacklog)) {
            close(() -> isFinished = true);
            return;
        }
        List<ShareDelivery<ConsumerRecord>> jobs = new ArrayList<>();
        long startMicros = world().nowMicros();
        long timeoutMicros = prng().chance(0.2) ? 0 : 300_000;
        boolean isWoken = prng().chance(0.04);
        call(
                () -> {
                    long waitedMicros = world().nowMicros() - startMicros;
                    List<ShareDelivery<ConsumerRecord>> polled =
                            fetcher.poll(this::leaders, waitedMicros == 0, waitedMicros >= timeoutMicros);
                    jobs.addAll(polled == null ? List.of() : polled);
                    return polled != null || isWoken;
                },
                () -> onPolled(jobs, isWoken));
    }

    private void onPolled(List<ShareDelivery<ConsumerRecord>> jobs, boolean wasWoken) {
        check(jobs);
        if (wasWoken && fetcher.hasUnseen()) {
            world().reached("worker leaves a poll that is acquiring");
        }
        if (wasWoken && jobs.isEmpty() && prng().chance(0.5)) {
            restart();
        } else {
            work(jobs, prng().chance(wasWoken ? 0.5 : 0.02) ? SLOW_MS : prng().between(1, 10));
        }
    }

    private void work(List<ShareDelivery<ConsumerRecord>> jobs, long leftMs) {
        after(Math.min(leftMs, RENEW_MS), () -> {
            boolean isDone = leftMs <= RENEW_MS;
            jobs.forEach(job ->
                    fetcher.acknowledge(job, isDone ? SHARE_ACKNOWLEDGE_TYPE_ACCEPT : SHARE_ACKNOWLEDGE_TYPE_RENEW));
            if (!isDone) {
                commit(() -> work(jobs, leftMs - RENEW_MS));
            } else if (prng().chance(0.02)) {
                restart();
            } else if (prng().chance(commitChance)) {
                commit(this::poll);
            } else {
                poll();
            }
        });
    }

    private void commit(Runnable then) {
        call(fetcher::sendVerdicts, () -> {
            try {
                fetcher.endCommit("");
            } catch (TidemarkException failed) {
                world().reached("worker's commit fails");
            }
            then.run();
        });
    }

    private void restart() {
        close(() -> {
            fetcher = start();
            poll();
        });
    }

    private void close(Runnable then) {
        call(fetcher::sendClose, () -> {
            fetcher.endClose();
            then.run();
        });
    }

    private static boolean hasBacklog(int[] partition) {
        return Arrays.stream(partition).anyMatch(times -> times == 0);
    }

    private void check(List<ShareDelivery<ConsumerRecord>> jobs) {
        Set<Integer> opening = new HashSet<>();
        leaders().forEach((leader, led) -> led.stream()
                .filter(partition -> transport.isOpening(leader))
                .forEach(partition -> opening.add(partition.name().partition())));
        for (int partition = 0; partition < passed.length && !jobs.isEmpty(); partition++) {
            // The other leaders rightly serve while one has not opened its session yet.
            passed[partition] += opening.contains(partition) || isStateDelayed(partition) ? 0 : 1;
        }
        for (ShareDelivery<ConsumerRecord> job : jobs) {
            int partition = job.record().partition();
            passed[partition] = 0;
            // A repeated write of the backlog adds further jobs.
            if (job.record().offset() < JOBS
                    && job.deliveryCount()
                            > ++seen[partition][(int) job.record().offset()]
                    && !transport.hasBroken()) {
                world().violated("Q9 no delivery is used up unseen", job + " in delivery " + job.deliveryCount());
            }
        }
        for (int partition = 0; partition < passed.length; partition++) {
            if (passed[partition] > ROUNDS_MAX * round() && hasBacklog(seen[partition]) && !transport.hasBroken()) {
                world().violated(
                                "Q10 every partition gets its turn",
                                "partition " + partition + " has waited for " + passed[partition] + " polls");
            }
        }
    }

    private boolean isStateDelayed(int partition) {
        TopicImage topic = topic(TOPIC);
        boolean isDelayed = topic != null
                && stage().machines().stream()
                        .map(Machine::broker)
                        .anyMatch(broker -> broker != null
                                && broker.coordinators()
                                        .delaysShareState(
                                                SimShares.LONE, new PartitionKey(topic.topicId(), partition)));
        if (isDelayed) {
            world().reached(AWAITS_STATE);
        }
        return isDelayed;
    }

    /** The polls in which each leader serves each of its partitions. */
    private int round() {
        Map<NodeAddress, Set<AssignedPartition>> leaders = leaders();
        return leaders.size()
                * leaders.values().stream().mapToInt(Set::size).max().orElse(1);
    }
}
