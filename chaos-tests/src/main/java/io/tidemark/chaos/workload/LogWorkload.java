// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.workload;

import io.tidemark.client.TopicPartition;
import io.tidemark.simulator.history.History;
import io.tidemark.simulator.history.PollOperation.Seen;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Clients that write unique values to all partitions of a topic, read them individually and as a group, and look up offsets
 * while faults are injected. Each client has its own thread. {@link #stop} stops them, reads everything back from the
 * leaders and from every replica, and lets the group consume up to the end offsets.
 */
public final class LogWorkload {
    /** Longer than a client may take for one operation and its shutdown when no node responds. */
    private static final Duration END_LIMIT = Duration.ofSeconds(150);

    private static final Duration LAST_LIMIT = Duration.ofSeconds(400);
    private static final Duration GROUP_LIMIT = Duration.ofSeconds(60);
    private static final long WRITE_PAUSE_MEAN_MS = 8;
    private static final Duration SECURED_START_PAUSE = Duration.ofMillis(500);
    /** Longer than the group takes to remove a silent member, so that closing it cannot help the cluster. */
    private static final Duration CRASHED_CLIENT_LINGER = Duration.ofSeconds(15);

    private static final int MEMBERS = 3;

    private final WorkloadPlan plan;
    private final HistoryRecorder recorder;
    private final ClientContext context;
    private final SplittableRandom seeds;
    private final AtomicLong nextValue = new AtomicLong();
    private final ClientThreads clients = new ClientThreads();
    private final GivenBytes given;
    private final List<String> unproven = new ArrayList<>();
    private volatile boolean stopping;

    /**
     * Creates a workload over one topic.
     *
     * @param given the bytes that the nodes served to consumers
     */
    public LogWorkload(WorkloadPlan plan, HistoryRecorder recorder, GivenBytes given) {
        this.plan = plan;
        this.given = given;
        this.recorder = recorder;
        this.seeds = new SplittableRandom(plan.seed());
        this.context = new ClientContext(
                plan,
                recorder,
                new SeenProgress(plan.partitionCount()),
                new AtomicInteger(),
                new CrashedClients(),
                Pace.ofThisMachine(),
                () -> stopping);
    }

    /**
     * Starts the clients. In addition to the writers and readers, these are the group members, one client each for offset
     * lookups, committed offsets and record deletion, and three register clients per node.
     */
    public void start(int writers, int readers) {
        RecordClients.of(plan).warmUp();
        clients.start("crashed-clients", this::closeCrashedClients);
        for (int i = 0; i < writers; i++) {
            startClient("writer-" + i, new WritingClient(context, generator(), WRITE_PAUSE_MEAN_MS));
        }
        for (int i = 0; i < readers; i++) {
            startClient("reader-" + i, new ReadingClient(context, generator()));
        }
        for (int i = 0; i < MEMBERS; i++) {
            startClient("member-" + i, new GroupMemberClient(context, generator()));
        }
        startClient("silent-member", new SilentMember(context, generator()));
        startClient("committed-asker", new CommittedOffsetsClient(context, generator()));
        startClient("asker", new AskingClient(context, generator()));
        startClient("trimmer", new TrimmingClient(context, generator()));
        AtomicLong registerValue = new AtomicLong();
        AtomicLong committedValue = new AtomicLong();
        for (String node : plan.nodes()) {
            startClient("register-" + node, new RegisterClient(context, generator(), registerValue, node));
            startClient("topic-life-" + node, new TopicLifeClient(context, generator(), registerValue, node));
            startClient("offset-" + node, new OffsetRegisterClient(context, generator(), committedValue, node));
        }
    }

    /** Secured clients start one by one. All their first handshakes at once would saturate a small machine. */
    private void startClient(String name, Runnable client) {
        clients.start(name, client);
        if (plan.config().values().containsKey("ssl.ca.location")) {
            context.busyFor(SECURED_START_PAUSE.toMillis());
        }
    }

    private Generator generator() {
        return new Generator(seeds.nextLong(), nextValue, plan.partitionCount());
    }

    /** Writes acknowledged so far. */
    public long acknowledged() {
        return recorder.acknowledged();
    }

    /**
     * Stops the clients, reads every partition from its start, and returns the history.
     *
     * @throws IllegalStateException when a client failed, or does not stop
     */
    public History stop() throws InterruptedException {
        stopping = true;
        clients.join(END_LIMIT);
        NearReads near = new NearReads(context, given);
        LastReader reader = new LastReader(context, plan.config(), plan.partitions());
        ClientThreads last = new ClientThreads();
        last.start("last-clients", () -> {
            context.abandoned().closeOlderThan(Duration.ZERO);
            near.runAfter(reader);
            readOnAsGroup(reader.all());
        });
        last.join(LAST_LIMIT);
        unproven.addAll(near.unproven());
        return recorder.finish(reader.all());
    }

    /** The reasons why the final reads are inconclusive. */
    public List<String> unproven() {
        return unproven;
    }

    /** Stops the clients without the final reads and without checking whether they failed. */
    public void abandon() throws InterruptedException {
        stopping = true;
        clients.await(END_LIMIT);
        context.abandoned().closeOlderThan(Duration.ZERO);
    }

    private void closeCrashedClients() {
        while (!stopping) {
            context.busyFor(1_000);
            context.abandoned().closeOlderThan(CRASHED_CLIENT_LINGER);
        }
    }

    /** Runs one last member from the committed offsets to the ends and commits, so that the group has read everything. */
    private void readOnAsGroup(SortedMap<Integer, List<Seen>> all) {
        Map<TopicPartition, Long> ends = new HashMap<>();
        all.forEach((partition, records) -> {
            long end = records.isEmpty() ? 0 : records.get(records.size() - 1).offset() + 1;
            plan.named(List.of(partition)).forEach(named -> ends.put(named, end));
        });
        long deadlineNanos = System.nanoTime() + GROUP_LIMIT.toNanos();
        MemberLife last = new MemberLife(context);
        while (!last.isDone(ends)) {
            if (System.nanoTime() > deadlineNanos) {
                last.leave();
                throw new IllegalStateException("the group did not read on to these ends: " + ends);
            }
            last.poll();
            last.commit();
        }
        last.leave();
    }
}
