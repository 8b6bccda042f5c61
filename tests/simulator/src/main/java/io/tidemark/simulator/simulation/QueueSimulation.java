// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.Responder;
import io.tidemark.engine.request.WireIds;
import io.tidemark.engine.request.share.ShareSample;
import io.tidemark.metadata.command.AlterGroupConfigs;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.control.KafkaTopicConfigs;
import io.tidemark.metadata.image.GroupConfigs;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.Batches;
import io.tidemark.record.ClosedTransaction;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.RecordView;
import io.tidemark.simulator.simulation.clients.QueueJournal;
import io.tidemark.simulator.simulation.clients.QueueJournal.Delivered;
import io.tidemark.simulator.simulation.clients.SimShareMember;
import io.tidemark.simulator.simulation.clients.TransactionJournal;
import io.tidemark.simulator.simulation.cluster.Machine;
import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimNetwork;
import io.tidemark.simulator.simulation.cluster.SimShares;
import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import io.tidemark.simulator.simulation.faults.Operator;
import io.tidemark.v1.ChangeGroupConfigs;
import io.tidemark.v1.FetchPartition;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.GroupConfigRecord;
import io.tidemark.v1.Isolation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Two share groups work off the topics of a run with transactions, and so meet its failovers, aborts, deletions and compaction. Once
 * the cluster is at rest, they must finish every partition, and every record that is still in a log must be accounted for.
 */
final class QueueSimulation {
    /** What a campaign should reach. */
    static final List<String> COVERAGE = List.of(
            "queue history judged",
            "dead letters written",
            "share delivery " + SimShares.DELIVERY_LIMIT,
            "share acknowledgement INVALID_RECORD_STATE",
            "share acknowledgement NOT_LEADER_OR_FOLLOWER",
            "deposed leader is asked to confirm",
            "late copy of a SHARE_STATE",
            "worker leaves a poll that is acquiring",
            LoneWorkerRun.FINISHED);

    /** A record comes back if its leader fails before the successor has heard of the deletion. */
    static final String PASSES_DELETED = "queue passes a record that an earlier leader has deleted";

    /** In version 1, the records of a transaction whose marker is lost can share the outcome of the producer's next. */
    static final String PASSES_ABORTED = "queue passes a record whose abort an unclean election has lost";

    private static final int FIRST_MEMBER = SimNetwork.FIRST_CLIENT + 20;
    private static final int MEMBERS = 3;
    private static final long SETTLE_LIMIT_MS = 40_000;
    private static final long POLL_MS = 100;

    private final Stage stage;
    private final World world;
    private final List<String> topics = new ArrayList<>(List.of(TransactionJournal.LEDGER));
    private final SortedMap<String, QueueJournal> journals = new TreeMap<>();

    private QueueSimulation(Stage stage) {
        this.stage = stage;
        this.world = stage.world();
        IntStream.range(0, stage.config().topics()).forEach(number -> topics.add("topic" + number));
        Prng prng = world.prng().fork("queue");
        createDeadLetterTopic(prng.uuid());
        int node = FIRST_MEMBER;
        for (String group : List.of(SimShares.CAREFUL, SimShares.EAGER)) {
            journals.put(group, new QueueJournal(stage));
            long startMs = prng.chance(0.25) ? prng.between(0, stage.config().faultsMs()) : 0;
            int firstNode = node;
            world.after(startMs * 1000, null, World.CLIENT, () -> start(group, firstNode));
            node += MEMBERS;
        }
    }

    /** The members start as soon as one broker has the group's config, and so could report the change as done. */
    private void start(String group, int firstNode) {
        if (stage.machines().stream()
                .map(Machine::broker)
                .noneMatch(broker -> broker != null
                        && broker.image().rows(GroupConfigs.TABLE).containsKey(group))) {
            GroupConfigRecord.Builder row = GroupConfigRecord.newBuilder()
                    .setGroupId(group)
                    .putConfigs(GroupConfigs.SHARE_AUTO_OFFSET_RESET.name(), "earliest");
            new Operator(stage)
                    .submit(new AlterGroupConfigs(
                            ChangeGroupConfigs.newBuilder().setSet(row).build()));
            world.after(POLL_MS * 1000, null, World.CLIENT, () -> start(group, firstNode));
            return;
        }
        for (int node = firstNode; node < firstNode + MEMBERS; node++) {
            SimShareMember member =
                    new SimShareMember(stage, node, group, topics, Objects.requireNonNull(journals.get(group)));
            world.after(
                    Math.max(0, stage.config().faultsMs() - world.nowMs()) * 1000, null, World.CLIENT, member::calm);
        }
    }

    static Simulation.Outcome run(long seed, boolean swarm, boolean verbose) {
        return run(seed, swarm, verbose, (stage, journal) -> {});
    }

    /** {@code beforeJudging} may falsify a group's journal, to test the checks. */
    static Simulation.Outcome run(
            long seed, boolean swarm, boolean verbose, BiConsumer<Stage, QueueJournal> beforeJudging) {
        SimulationConfig config = SimulationConfig.of(seed, swarm, true);
        return run(seed, config, QueueFaults.of(seed, config), verbose, beforeJudging);
    }

    static Simulation.Outcome run(
            long seed,
            SimulationConfig config,
            FaultPlan plan,
            boolean verbose,
            BiConsumer<Stage, QueueJournal> beforeJudging) {
        List<QueueSimulation> started = new ArrayList<>();
        Simulation.observe(seed, config, plan, verbose, stage -> started.add(new QueueSimulation(stage)));
        World world = started.get(0).world;
        if (world.violation() == null && !started.get(0).stage.oracle().isBeyondBudget()) {
            started.get(0).finish(beforeJudging);
            if (world.violation() == null && seed % 4 == 1) {
                new LoneWorkerRun(started.get(0).stage).run();
            }
        }
        return new Simulation.Outcome(
                seed, world.steps(), world.nowMs(), world.hash(), Violation.in(world), world.coverage(), world.lines());
    }

    /** It keeps every letter, whatever the faults do to the cluster's defaults. */
    private void createDeadLetterTopic(UUID topicId) {
        world.after(150_000, null, World.FAULT, () -> {
            if (stage.quorum().image().topic(SimShares.DEAD_LETTERS) == null) {
                SortedMap<String, String> configs = KafkaTopicConfigs.forCommand(Map.of(
                        "errors.deadletterqueue.group.enable",
                        "true",
                        "cleanup.policy",
                        "delete",
                        "retention.bytes",
                        "-1",
                        "retention.ms",
                        "-1"));
                new Operator(stage)
                        .submit(new ClusterCommand.CreateTopic(
                                SimShares.DEAD_LETTERS, topicId, 1, 3, configs, List.of()));
                createDeadLetterTopic(topicId);
            }
        });
    }

    private void finish(BiConsumer<Stage, QueueJournal> beforeJudging) {
        long deadlineMs = world.nowMs() + SETTLE_LIMIT_MS;
        for (String left = unfinished(); left != null && world.violation() == null; left = unfinished()) {
            if (world.nowMs() >= deadlineMs) {
                world.violated("Q7 every queue drains", left);
            }
            pass(POLL_MS);
        }
        journals.values().forEach(journal -> beforeJudging.accept(stage, journal));
        Set<String> letters = new HashSet<>();
        partitions(List.of(SimShares.DEAD_LETTERS))
                .forEach(key -> read(key, true, (batch, record) -> letters.add(letterOf(record))));
        for (PartitionKey key : partitions(topics)) {
            journals.forEach((group, journal) -> read(
                    key,
                    group.equals(SimShares.CAREFUL),
                    (batch, record) -> judge(
                            group,
                            new Delivered(key, record.offset(), RecordBatch.leaderEpoch(batch)),
                            batch,
                            letters)));
            if (stage.isIntact(key)) {
                judgeOutcomes(key);
            }
        }
        world.reached("queue history judged");
        if (!letters.isEmpty()) {
            world.reached("dead letters written");
        }
    }

    private void pass(long ms) {
        world.runUntil(world.nowMicros() + ms * 1000);
    }

    private List<PartitionKey> partitions(List<String> names) {
        return names.stream()
                .map(name -> stage.quorum().image().topic(name))
                .filter(Objects::nonNull)
                .flatMap(topic -> IntStream.range(0, topic.partitions().size())
                        .mapToObj(number -> new PartitionKey(topic.topicId(), number)))
                .toList();
    }

    private @Nullable SimBroker leaderOf(PartitionKey key) {
        PartitionImage partition = stage.quorum().image().partition(key);
        return partition == null || !partition.hasLeader()
                ? null
                : stage.machines().get(partition.leader()).broker();
    }

    private @Nullable String unfinished() {
        for (PartitionKey key : partitions(topics)) {
            SimBroker leader = leaderOf(key);
            if (leader == null) {
                return key + " has no leader";
            }
            CompletableFuture<List<ShareSample>> samples =
                    leader.coordinators().shares().samples();
            pass(5);
            ReplicaState state = leader.stateOf(key);
            List<ShareSample> found = samples.getNow(List.of()).stream()
                    .filter(sample -> sample.key().equals(key))
                    .toList();
            if (state == null
                    || found.stream()
                                    .filter(sample -> sample.startOffset() == state.logEndOffset())
                                    .count()
                            < journals.size()) {
                return key + " has " + found + " at " + state;
            }
        }
        return null;
    }

    /** Reads the leader's log as an ordinary consumer does. */
    private void read(PartitionKey key, boolean readsCommitted, BiConsumer<ByteBuffer, RecordView> visitor) {
        long deadlineMs = world.nowMs() + SETTLE_LIMIT_MS;
        for (long offset = 0, end = 1; offset < end && exists(key) && world.violation() == null; ) {
            FetchedPartition result = fetch(key, offset, readsCommitted);
            end = result.getError() == ERROR_CODE_UNSPECIFIED ? result.getHighWatermark() : Long.MAX_VALUE;
            offset = Math.max(offset, result.getLogStartOffset());
            for (ByteBuffer batch : Batches.split(result.getBatches().asReadOnlyByteBuffer())) {
                for (RecordView record : BatchRecords.of(batch.duplicate())) {
                    if (record.offset() >= offset && !RecordBatch.isControl(batch) && exists(key)) {
                        visitor.accept(batch, record);
                    }
                }
                offset = RecordBatch.endOffset(batch);
            }
            if (world.nowMs() >= deadlineMs) {
                world.violated(
                        "Q7 every queue drains",
                        key + " cannot be read at " + offset + ": "
                                + result.toBuilder().clearBatches());
            }
        }
    }

    /** An operator's deletion can arrive after the cluster has come to rest. */
    private boolean exists(PartitionKey key) {
        TopicImage topic = stage.quorum().image().topics().get(key.topicId());
        return topic != null && !topic.isDeleted();
    }

    private FetchedPartition fetch(PartitionKey key, long offset, boolean readsCommitted) {
        FetchRequest request = FetchRequest.newBuilder()
                .setIsolation(
                        readsCommitted ? Isolation.ISOLATION_READ_COMMITTED : Isolation.ISOLATION_READ_UNCOMMITTED)
                .addPartitions(FetchPartition.newBuilder()
                        .setTopicId(WireIds.toWire(key.topicId()))
                        .setPartition(key.partition())
                        .setFetchOffset(offset))
                .build();
        CompletableFuture<FetchedPartition> result = new CompletableFuture<>();
        SimBroker leader = leaderOf(key);
        FetchRequests.Fetch fetch = leader == null
                ? () -> {}
                : leader.requests().fetch().fetch(RequestContext.LOCAL, request, new Responder<>() {
                    @Override
                    public void respond(FetchResponse response) {
                        result.complete(response.getPartitions(0));
                    }

                    @Override
                    public void fail(String reason, Refusal refusal) {
                        world.reached("final read refused");
                    }
                });
        pass(POLL_MS);
        fetch.close();
        return result.getNow(FetchedPartition.newBuilder()
                .setError(ERROR_CODE_REQUEST_TIMED_OUT)
                .build());
    }

    /** The topic, partition and offset, which are the first headers. */
    private static String letterOf(RecordView record) {
        return record.headers().stream()
                .limit(3)
                .map(RecordHeader::value)
                .map(value -> new String(value, UTF_8))
                .collect(Collectors.joining("/"));
    }

    private void judge(String group, Delivered record, ByteBuffer batch, Set<String> letters) {
        QueueJournal.Story story =
                Objects.requireNonNull(journals.get(group)).stories().get(record);
        TopicImage topic = Objects.requireNonNull(
                stage.quorum().image().topics().get(record.key().topicId()));
        boolean isSkipped = story == null || !(story.mayBeAccepted() || story.mayBeGivenUp());
        boolean lacksLetter = group.equals(SimShares.CAREFUL)
                && (story == null || !story.mayBeAccepted())
                && stage.isIntact(SimShares.DEAD_LETTERS)
                && !letters.contains(topic.name() + "/" + record.key().partition() + "/" + record.offset());
        if (!isSkipped && !lacksLetter) {
            return;
        }
        // Each replica compacts for itself, so an earlier leader may have lacked a record that this one still has.
        if (stage.oracle().truth(record.key()).originals().wasRemoved(record.batchEpoch(), record.offset())) {
            world.reached("queue passes a record that another replica has compacted");
        } else if (record.offset() < stage.oracle().truth(record.key()).deletedEndOffset(record.batchEpoch())) {
            world.reached(PASSES_DELETED);
        } else if (story == null
                && group.equals(SimShares.CAREFUL)
                && stage.oracle().truth(record.key()).lostAbortOf(batch)) {
            world.reached(PASSES_ABORTED);
        } else if (isSkipped) {
            world.violated(
                    "Q3 no record is skipped",
                    group + " has passed " + record + (story == null ? " undelivered" : " unacknowledged"));
        } else {
            world.violated("Q5 a record that is given up has a dead letter", record.toString());
        }
    }

    /** Every transactional record that the careful group has received must be followed by a commit marker. */
    private void judgeOutcomes(PartitionKey key) {
        Map<Delivered, QueueJournal.Story> stories =
                Objects.requireNonNull(journals.get(SimShares.CAREFUL)).stories();
        Map<Long, List<Delivered>> undecided = new TreeMap<>();
        List<Delivered> aborted = new ArrayList<>();
        stage.oracle().truth(key).replay(0, batch -> {
            List<Delivered> open = undecided.computeIfAbsent(RecordBatch.producerId(batch), none -> new ArrayList<>());
            if (RecordBatch.isControl(batch)) {
                aborted.addAll(ClosedTransaction.of(batch).marker().isCommit() ? List.of() : open);
                open.clear();
            } else if (RecordBatch.isTransactional(batch)) {
                LongStream.range(RecordBatch.baseOffset(batch), RecordBatch.endOffset(batch))
                        .forEach(offset -> open.add(new Delivered(key, offset, RecordBatch.leaderEpoch(batch))));
            }
        });
        undecided.values().forEach(aborted::addAll);
        aborted.stream()
                .filter(stories::containsKey)
                .forEach(record ->
                        world.violated("Q6 read_committed delivers only committed records", record.toString()));
    }
}
