// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control.balance;

import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.ReassignPartitions;
import io.tidemark.metadata.command.ClusterCommand.ReplicaChange;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.control.ClusterController;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Demotion;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.SiteLayout;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.BalancerMoveRecord;
import io.tidemark.v1.BalancerSettings;
import io.tidemark.v1.BalancerWait;
import io.tidemark.v1.DiskReport;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.MoveGoal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One planning pass: the cluster as it will be once all moves have ended, the moves added so far, and why others wait. */
final class Plan {
    /** The most copies that a broker receives. A leader that sends as many starts no further move. */
    static final int MOVES_PER_BROKER = 4;

    static final String QUEUED = "at most " + MOVES_PER_BROKER + " moves run per broker";
    private static final int WAITS_MAX = 32;

    private final ClusterImage image;
    private final BalancerSettings settings;
    private final Disks disks;
    private final @Nullable SiteLayout sites;
    private final SortedMap<PartitionKey, MoveGoal> running;
    private final List<Partition> partitions = new ArrayList<>();
    private final SortedSet<Integer> receivers = new TreeSet<>();
    private final SortedSet<Integer> holders = new TreeSet<>();
    private final Map<Integer, String> racks = new HashMap<>();
    private final Map<Integer, Integer> replicas = new HashMap<>();
    private final Map<Integer, Integer> leaders = new HashMap<>();
    private final Map<Integer, Integer> receiving = new HashMap<>();
    private final Map<Integer, Integer> sending = new HashMap<>();
    private final Map<PartitionKey, Change> changes = new LinkedHashMap<>();
    private final Map<BalancerWait, Integer> waits = new LinkedHashMap<>();

    /** A partition and its size. */
    record Partition(TopicImage topic, PartitionKey key, PartitionImage state, long sizeBytes) {}

    private record Change(Partition partition, MoveGoal goal, List<Integer> target) {}

    Plan(ClusterImage image, BalancerSettings settings, Collection<DiskReport> reports) {
        this.image = image;
        this.settings = settings;
        this.disks = new Disks(image, reports);
        this.sites = Sites.layout(image);
        this.running = BalancerCommands.running(image);
        for (BrokerImage broker : image.brokers().values()) {
            int id = broker.brokerId();
            racks.put(id, broker.rack());
            if (broker.takesLeaders() && Demotion.of(image, id) == null && !isDecommissioned(id)) {
                receivers.add(id);
            }
        }
        for (TopicImage topic : image.topics().values()) {
            int number = 0;
            for (PartitionImage state : topic.partitions()) {
                PartitionKey key = new PartitionKey(topic.topicId(), number++);
                add(new Partition(topic, key, state, disks.size(key, state.leader())));
            }
        }
    }

    private void add(Partition partition) {
        PartitionImage state = partition.state();
        partitions.add(partition);
        holders.addAll(state.replicas());
        if (!partition.topic().isDeleted()) {
            count(state.target(), 1);
        }
        if (running.containsKey(partition.key())) {
            state.adding().stream()
                    .filter(id -> !state.isr().contains(id))
                    .forEach(id -> occupy(isLive(id) ? state.leader() : PartitionImage.NO_LEADER, id));
        }
    }

    private void count(List<Integer> target, int sign) {
        target.forEach(id -> replicas.merge(id, sign, Integer::sum));
        successions(target).forEach(order -> leaders.merge(order.get(0), sign, Integer::sum));
    }

    /** Views of the replicas among which leadership is spread. Each site has its own order, ready for a switchover. */
    private List<List<Integer>> successions(List<Integer> target) {
        return sites == null ? List.of(target) : sites.stretches(target);
    }

    private void occupy(int leader, int receiver) {
        sending.merge(leader, 1, Integer::sum);
        receiving.merge(receiver, 1, Integer::sum);
    }

    ClusterImage image() {
        return image;
    }

    BalancerSettings settings() {
        return settings;
    }

    Disks disks() {
        return disks;
    }

    /** Null unless the cluster spans two sites. */
    @Nullable
    SiteLayout sites() {
        return sites;
    }

    /** Those of the brokers that can take over one of these replicas: with two sites, those of its site. */
    List<Integer> inPlaceOf(List<Integer> replicas, int leaving, Collection<Integer> brokerIds) {
        return brokerIds.stream()
                .filter(id -> sites == null || sites.canReplace(replicas, leaving, id))
                .toList();
    }

    /** Redundancy matters more than the disk limit, but a move must not fill a disk. */
    int urgentDiskPercent() {
        return (settings.getDiskMaxPercent() + 100) / 2;
    }

    /** All partitions, including those of deleted topics. */
    List<Partition> partitions() {
        return partitions;
    }

    /** The brokers that may get replicas. */
    SortedSet<Integer> receivers() {
        return receivers;
    }

    /** The brokers that are assigned a replica, registered or not. */
    SortedSet<Integer> holders() {
        return holders;
    }

    Map<Integer, String> racks() {
        return racks;
    }

    long rackCount(Collection<Integer> brokerIds) {
        return brokerIds.stream()
                .map(racks::get)
                .filter(Objects::nonNull)
                .distinct()
                .count();
    }

    int replicaCount(int brokerId) {
        return replicas.getOrDefault(brokerId, 0);
    }

    boolean isLive(int brokerId) {
        BrokerImage broker = image.brokers().get(brokerId);
        return broker != null && broker.isEligible();
    }

    boolean isDecommissioned(int brokerId) {
        return BalancerCommands.isDecommissioned(image, brokerId);
    }

    /**
     * Whether more than a third of the brokers are down. Those that hold nothing, or are decommissioned, do not count.
     */
    boolean isOutage() {
        List<BrokerImage> counted = image.brokers().values().stream()
                .filter(broker -> !isDecommissioned(broker.brokerId()))
                .filter(broker -> !broker.fenced() || holders.contains(broker.brokerId()))
                .toList();
        return 3 * counted.stream().filter(BrokerImage::fenced).count() > counted.size();
    }

    /** The goal of the partition's reassignment; null unless the balancer runs one. */
    @Nullable
    MoveGoal goalOf(Partition partition) {
        return running.get(partition.key());
    }

    boolean isPlanned(Partition partition) {
        return changes.containsKey(partition.key());
    }

    /** The brokers that could take a replica of the partition and stay within the disk limit. */
    List<Integer> withRoom(Partition partition, List<Integer> taken, int limitPercent) {
        return receivers.stream()
                .filter(id -> !taken.contains(id) && disks.hasRoom(id, partition.sizeBytes(), limitPercent))
                .toList();
    }

    /** The best candidate to join these replicas: in a new rack, then free to start now, then with the fewest replicas. */
    Optional<Integer> best(List<Integer> candidates, List<Integer> staying) {
        List<String> used = staying.stream().map(racks::get).toList();
        return candidates.stream()
                .min(Comparator.<Integer>comparingInt(id -> Collections.frequency(used, racks.get(id)))
                        .thenComparing(id -> receiving.getOrDefault(id, 0) >= MOVES_PER_BROKER)
                        .thenComparingInt(this::replicaCount));
    }

    /** Whether the partition's leader may start another copy. */
    boolean canSend(Partition partition) {
        return sending.getOrDefault(partition.state().leader(), 0) < MOVES_PER_BROKER;
    }

    boolean canReceive(int brokerId) {
        return receiving.getOrDefault(brokerId, 0) < MOVES_PER_BROKER;
    }

    /** Whether the controller would accept the reassignment; an empty target cancels. */
    boolean isAccepted(Partition partition, List<Integer> target) {
        ClusterCommand trial = new ReassignPartitions(List.of(new ReplicaChange(partition.key(), target)));
        return ClusterController.decide(image, trial, new CommandContext(image.index() + 1, 0, 0, 0))
                .answer()
                .partitions()
                .stream()
                .allMatch(outcome -> outcome.error() == ErrorCode.ERROR_CODE_UNSPECIFIED);
    }

    /** The partition's replicas once the plan is done. */
    List<Integer> target(Partition partition) {
        Change change = changes.get(partition.key());
        return change == null ? partition.state().target() : change.target();
    }

    void start(Partition partition, MoveGoal goal, List<Integer> target) {
        List<Integer> before = target(partition);
        count(before, -1);
        count(target, 1);
        before.forEach(id -> disks.add(id, -partition.sizeBytes()));
        target.forEach(id -> disks.add(id, partition.sizeBytes()));
        target.stream()
                .filter(id ->
                        !before.contains(id) && !partition.state().replicas().contains(id))
                .forEach(id -> occupy(partition.state().leader(), id));
        changes.put(partition.key(), new Change(partition, goal, new ArrayList<>(target)));
    }

    void cancel(Partition partition, MoveGoal goal) {
        changes.put(partition.key(), new Change(partition, goal, List.of()));
    }

    /** Records that moves wait for something that will happen by itself. */
    void delay(MoveGoal goal, String reason, int partitionCount) {
        waits.merge(BalancerWait.newBuilder().setGoal(goal).setReason(reason).build(), partitionCount, Integer::sum);
    }

    /** Records that moves wait for something that probably needs an operator. */
    void block(MoveGoal goal, String reason, int partitionCount) {
        waits.merge(
                BalancerWait.newBuilder()
                        .setGoal(goal)
                        .setReason(reason)
                        .setBlocked(true)
                        .build(),
                partitionCount,
                Integer::sum);
    }

    List<BalancerWait> waits() {
        return waits.entrySet().stream()
                .map(wait ->
                        wait.getKey().toBuilder().setPartitions(wait.getValue()).build())
                .sorted(Comparator.comparing(wait -> !wait.getBlocked()))
                .limit(WAITS_MAX)
                .toList();
    }

    /** The planned moves, with their preferred leaders spread. */
    List<BalancerMoveRecord> finish() {
        Balancer.spreadLeaders(
                leaders,
                changes.values().stream()
                        .map(Change::target)
                        .filter(target -> !target.isEmpty())
                        .flatMap(target -> successions(target).stream())
                        .toList(),
                receivers);
        return changes.values().stream()
                .map(change -> BalancerMoveRecord.newBuilder()
                        .setTopicId(Uuids.toBytes(change.partition().key().topicId()))
                        .setPartition(change.partition().key().partition())
                        .setPartitionEpoch(change.partition().state().partitionEpoch())
                        .setGoal(change.goal())
                        .addAllReplicas(change.target())
                        .build())
                .toList();
    }
}
