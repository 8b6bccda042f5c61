// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.CreateTopic;
import io.tidemark.metadata.command.ClusterCommand.IsrProposal;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.control.balance.BalancerDuty;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.RecoveryState;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.AlterBalancerRequest;
import io.tidemark.v1.BalancerMode;
import io.tidemark.v1.BalancerMoveRecord;
import io.tidemark.v1.BalancerSettings;
import io.tidemark.v1.BalancerWait;
import io.tidemark.v1.DiskReport;
import io.tidemark.v1.ReplicaSize;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** A {@link TestCluster} under a balancer, whose brokers report their disks and copy a replica within a second. */
final class BalancedCluster {
    static final long LOST_MS = BalancerDuty.DEFAULTS.getLostAfterMs();

    final TestCluster cluster = TestCluster.of(0).upgraded();
    final Map<Integer, Long> diskBytes = new TreeMap<>();
    final Map<PartitionKey, Long> sizes = new TreeMap<>();
    /** Every move that the balancer started, changed or cancelled. */
    final List<BalancerMoveRecord> moves = new ArrayList<>();

    boolean copies = true;
    BalancerDuty duty;
    long nowMs;
    private final BalancerSettings defaults;

    /** One broker in each of these racks, with ids from 0. */
    BalancedCluster(BalancerMode mode, String... racks) {
        defaults = BalancerDuty.DEFAULTS.toBuilder().setMode(mode).build();
        for (int id = 0; id < racks.length; id++) {
            cluster.start(id, racks[id]);
        }
        duty = new BalancerDuty(defaults, cluster.image, nowMs);
    }

    void changeController() {
        duty = new BalancerDuty(defaults, cluster.image, nowMs);
    }

    UUID topic(String name, int partitions, int replicas) {
        return topic(name, partitions, replicas, List.of());
    }

    UUID topic(String name, int partitions, int replicas, List<List<Integer>> assignment) {
        UUID id = new UUID(9, cluster.image.index());
        SortedMap<String, String> configs = TestCluster.configs("min.insync.replicas", replicas > 2 ? "2" : "1");
        cluster.ok(new CreateTopic(name, id, partitions, replicas, configs, assignment));
        return id;
    }

    CommandAnswer alter(AlterBalancerRequest.Builder request) {
        return cluster.submit(new BalancerCommands.Alter(request.build()));
    }

    CommandAnswer decommission(Integer... brokerIds) {
        return alter(AlterBalancerRequest.newBuilder().addAllDecommission(List.of(brokerIds)));
    }

    /** Lets the time pass at once, and then runs for a while. */
    void skip(long ms) {
        run(5);
        nowMs += ms;
        run(5);
    }

    void run(int seconds) {
        for (int second = 0; second < seconds; second++) {
            due().ifPresent(step -> {
                cluster.ok(step);
                moves.addAll(((BalancerCommands.Step) step).step().getMovesList());
            });
            if (copies) {
                catchUp();
            }
        }
    }

    /** The step after another second. */
    Optional<ClusterCommand> due() {
        nowMs += 1_000;
        cluster.image.brokers().values().stream()
                .filter(BrokerImage::isEligible)
                .forEach(broker -> duty.onDiskReport(cluster.image, report(broker)));
        return duty.due(cluster.image, nowMs);
    }

    private DiskReport report(BrokerImage broker) {
        DiskReport.Builder report = DiskReport.newBuilder()
                .setBrokerId(broker.brokerId())
                .setBrokerEpoch(broker.brokerEpoch())
                .setUsedBytes(usedBytes(broker.brokerId()))
                .setTotalBytes(diskBytes.getOrDefault(broker.brokerId(), 1L << 40));
        sizes.forEach((key, bytes) -> {
            if (holds(broker.brokerId(), key)) {
                report.addReplicas(ReplicaSize.newBuilder()
                        .setTopicId(Uuids.toBytes(key.topicId()))
                        .setPartition(key.partition())
                        .setSizeBytes(bytes));
            }
        });
        return report.build();
    }

    private boolean holds(int brokerId, PartitionKey key) {
        PartitionImage partition = cluster.partition(key);
        return partition.replicas().contains(brokerId) && !partition.adding().contains(brokerId);
    }

    long usedBytes(int brokerId) {
        return sizes.entrySet().stream()
                .filter(size -> holds(brokerId, size.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    private void catchUp() {
        for (TopicImage topic : cluster.image.topics().values()) {
            int number = 0;
            for (PartitionImage partition : topic.partitions()) {
                catchUp(new PartitionKey(topic.topicId(), number++), partition);
            }
        }
    }

    private void catchUp(PartitionKey key, PartitionImage partition) {
        List<Integer> live = partition.replicas().stream()
                .filter(id -> cluster.image.brokers().containsKey(id)
                        && cluster.broker(id).isEligible())
                .toList();
        if (partition.hasLeader() && !partition.isr().containsAll(live)) {
            cluster.propose(
                    partition.leader(),
                    new IsrProposal(
                            key,
                            partition.leaderEpoch(),
                            partition.partitionEpoch(),
                            live.stream().map(cluster::life).toList(),
                            RecoveryState.RECOVERED));
        }
    }

    List<PartitionImage> partitions() {
        return cluster.image.topics().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    long replicas(int brokerId) {
        return partitions().stream()
                .filter(each -> each.replicas().contains(brokerId))
                .count();
    }

    long racks(PartitionImage partition) {
        return partition.replicas().stream()
                .map(id -> cluster.broker(id).rack())
                .distinct()
                .count();
    }

    List<String> waits() {
        return BalancerCommands.status(cluster.image).getWaitsList().stream()
                .map(BalancerWait::getReason)
                .toList();
    }

    /** Nothing moves, and the balancer writes nothing to the log for an hour. */
    void assertSettled() {
        long index = cluster.image.index();
        for (int minutes = 0; minutes < 60; minutes += 20) {
            skip(20 * 60_000);
        }
        assertThat(partitions()).noneMatch(PartitionImage::isMoving);
        assertThat(cluster.image.index()).isEqualTo(index);
        assertThat(cluster.image.rows(BalancerCommands.MOVES)).isEmpty();
    }
}
