// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.v1.AlterBalancerRequest;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.ChangeDrillRequest;
import io.tidemark.v1.ChangeQuorumRequest;
import io.tidemark.v1.ClusterHistory;
import io.tidemark.v1.ConfigEntry;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.DeadLetterProblem;
import io.tidemark.v1.DescribeBackupsResponse;
import io.tidemark.v1.DescribeBalancerResponse;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.DescribeNodeSecurityResponse;
import io.tidemark.v1.DescribeQuorumResponse;
import io.tidemark.v1.DescribeReplicasResponse;
import io.tidemark.v1.ElectionKind;
import io.tidemark.v1.HistoryPosition;
import io.tidemark.v1.PartitionOutcome;
import io.tidemark.v1.QuorumVoter;
import io.tidemark.v1.Reassignment;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.SharePartitionActivity;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicLifetimes;
import io.tidemark.v1.TopicListing;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Describes and changes topics and the cluster. Thread-safe. Every call blocks for at most {@code
 * default.api.timeout.ms} and reports failure with {@link io.tidemark.client.TidemarkException}.
 *
 * <p>A request without a final response is retried on another node, so a change may be applied twice. The result is the
 * same unless another client changes the same resource in between.
 */
public interface Admin extends AutoCloseable {
    /** Connects on first use; close it to release threads and connections. */
    static Admin create(ClientConfig config) {
        return new GrpcAdmin(config);
    }

    /**
     * Creates a topic.
     *
     * @param partitionCount number of partitions
     * @param replicationFactor replicas of each; 0 for the cluster's default
     */
    TopicDescription createTopic(String name, int partitionCount, int replicationFactor, Map<String, String> configs);

    /** Creates a topic that has a state, owner, origins and cleanup hold from the start. */
    default TopicDescription createTopic(CreateTopicRequest topic, TopicStatus status) {
        throw new UnsupportedOperationException("this Admin does not support topic states");
    }

    /** Changes the states, cleanup holds and names of topics, all or none. */
    default void alterTopics(List<TopicAlteration> alterations) {
        throw new UnsupportedOperationException("this Admin does not support topic states");
    }

    /**
     * Renames a topic, keeping its records, configs and committed offsets. To clients that use the old name, the topic
     * appears deleted.
     */
    default void renameTopic(String name, String newName) {
        alterTopics(List.of(TopicAlteration.newBuilder()
                .setTopicId(describeTopics(List.of(name)).get(0).getTopicId())
                .setNewName(newName)
                .build()));
    }

    /** The operations on this cluster's mirror links. They share this client's connections. */
    default MirrorAdmin mirrors() {
        throw new UnsupportedOperationException("this Admin does not support mirror links");
    }

    /** The rows of every erasure, with the retired ones and without their spans, oldest first. */
    default List<Retraction> listErasures() {
        throw new UnsupportedOperationException("this Admin cannot list erasures");
    }

    /** Deletes a topic. It can be restored, and its data stays on disk, until its {@code delete.grace.ms} has passed. */
    void deleteTopic(String name);

    /** Deletes a live or a deleted topic permanently, and frees its disk space at once. */
    default void purgeTopic(TopicListing topic) {
        throw new UnsupportedOperationException("this Admin cannot purge topics");
    }

    /** Topics in order of name. */
    List<TopicListing> listTopics();

    /** Deleted topics that can still be restored, ordered by the end of their grace period. */
    List<TopicListing> listDeletedTopics();

    /**
     * The topics that were created or deleted at or after a time, in epoch milliseconds. A cluster records them from feature
     * level 11, and the result says for which times deletions are unknown.
     */
    default TopicLifetimes listTopicLifetimes(long sinceMs) {
        return TopicCalls.UNRECORDED;
    }

    /**
     * The cluster's position in its history, its restarts since an earlier position, and whether it has lost that one in a start from
     * older disks. An empty position asks for all restarts.
     */
    default ClusterHistory describeHistory(HistoryPosition since) {
        return ClusterHistory.getDefaultInstance();
    }

    /** Describes topics; all when no name is given. */
    List<TopicDescription> describeTopics(List<String> names);

    /** Brokers and controller. */
    DescribeClusterResponse describeCluster();

    /**
     * Returns one broker's replica offsets, clock and disk usage. Makes a single attempt of at most two seconds, so
     * that an unresponsive broker is detected quickly.
     *
     * @param topics topic names; all topics if empty
     */
    DescribeReplicasResponse describeReplicas(BrokerDescription broker, List<String> topics);

    /** Whether the node at this address responds within two seconds. */
    boolean answers(NodeAddress node);

    /** One node's security settings and certificate expiry; empty if the address does not serve the call. Makes one attempt of two seconds. */
    default Optional<DescribeNodeSecurityResponse> describeNodeSecurity(NodeAddress node) {
        return Optional.empty();
    }

    /**
     * Whether the node at this address is configured with the quorum role, whether it votes or not. Makes one attempt
     * of two seconds.
     *
     * @throws io.tidemark.client.TidemarkException if the node does not respond or denies the request
     */
    default boolean hasQuorumRole(NodeAddress node) {
        return false;
    }

    /** Whether this node responds and knows no active controller. While other nodes know one, it is cut off from them. */
    default boolean lacksController(NodeAddress node) {
        return false;
    }

    /** Sets configs of a topic; the empty name is the cluster-wide default. */
    void alterConfigs(String topic, Map<String, String> set, List<String> remove);

    /** The effective configs of a topic, with their sources. An empty name selects the cluster-wide defaults. */
    List<ConfigEntry> describeConfigs(String topic);

    /**
     * The limits on connections that are stored in the cluster, under the names that {@link #alterConfigs} takes. One broker's limit
     * has the prefix {@code broker.ID.}. The limits in the nodes' own files are not included.
     */
    default List<ConfigEntry> describeConnectionLimits() {
        throw new UnsupportedOperationException("this Admin implementation does not describe limits on connections");
    }

    /**
     * Elects a leader for each partition independently, and returns the outcomes in order.
     *
     * @param kind preferred: the first replica if it is in sync; unclean: any live replica, which may lose records
     * @param partitions partition numbers; all partitions if empty
     */
    List<PartitionOutcome> electLeaders(ElectionKind kind, String topic, List<Integer> partitions);

    /**
     * Deletes records from the start of partitions and returns the new log start offsets. A failed call may have been
     * partly applied; retrying is safe.
     *
     * @param beforeOffsets the offset below which to delete, per partition; -1 for all committed records
     */
    Map<TopicPartition, Long> deleteRecords(Map<TopicPartition, Long> beforeOffsets);

    /** Restores the deleted topic of this name, within its grace period. Fails if there are several. */
    void undeleteTopic(String name);

    /** Restores one of {@link #listDeletedTopics} under a name, which may be its own. */
    default void undeleteTopic(TopicListing topic, String name) {
        throw new UnsupportedOperationException("this Admin cannot restore a topic by its id");
    }

    /** Increases a topic's number of partitions to {@code partitionCount}. */
    void addPartitions(String topic, int partitionCount);

    /** Starts or cancels reassignments independently, and returns the outcomes in order. */
    List<PartitionOutcome> reassign(List<Reassignment> reassignments);

    /** Plans reassignments that spread replicas over racks, moving as little data as possible. */
    List<Reassignment> planReassignments();

    /** Plans reassignments that move a broker's replicas to other live, undrained brokers where possible. */
    List<Reassignment> planEvacuation(int brokerId);

    /**
     * Starts or cancels a drain. Until it is cancelled or the broker restarts, the broker's leaderships move to other
     * in-sync replicas, and it is elected or assigned new partitions only as a last resort.
     *
     * @param draining false to cancel
     */
    void drainBroker(int brokerId, boolean draining);

    /** Permanently removes a fenced broker. */
    void unregisterBroker(int brokerId);

    /**
     * Changes the balancer's settings, or decommissions brokers. Returns the metadata index from which {@link
     * #describeBalancer} shows the change.
     */
    default long alterBalancer(AlterBalancerRequest change) {
        throw new UnsupportedOperationException("this Admin does not support the balancer");
    }

    /** Describes the balancer's settings, its moves and why others wait. */
    default DescribeBalancerResponse describeBalancer() {
        return DescribeBalancerResponse.getDefaultInstance();
    }

    /**
     * Records results of a backup run or a restore drill for {@link #describeBackups}. Each call writes to the metadata
     * log, so call it at most every few minutes.
     */
    default void recordBackups(List<BackupStatus> statuses) {
        throw new UnsupportedOperationException("this Admin implementation does not record backups");
    }

    /** The last recorded backup and restore drill of each topic. */
    default DescribeBackupsResponse describeBackups() {
        return DescribeBackupsResponse.getDefaultInstance();
    }

    /** As {@link GroupAdmin#describeSharePartitions}, for all share groups. */
    default List<SharePartitionActivity> describeSharePartitions() {
        return List.of();
    }

    /** As {@link GroupAdmin#describeDeadLetterProblems}, for all groups. */
    default List<DeadLetterProblem> describeDeadLetterProblems() {
        return List.of();
    }

    /** Takes one step of a leader-loss drill and returns the name of its canary topic. */
    default String changeDrill(ChangeDrillRequest step) {
        throw new UnsupportedOperationException("this Admin does not support drills");
    }

    /** Users, ACLs and quotas. The result shares this client's connections. */
    default SecurityAdmin security() {
        throw new UnsupportedOperationException("this Admin implementation does not manage security");
    }

    /** Transactions. The result shares this client's connections. */
    default TransactionAdmin transactions() {
        throw new UnsupportedOperationException("this Admin implementation does not manage transactions");
    }

    /**
     * The metadata quorum as one of its nodes sees it. If that node knows no leader, the others are asked, and later calls go
     * to one that does.
     */
    DescribeQuorumResponse describeQuorum();

    /**
     * Like {@link #describeQuorum}, and has the active controller check which voters replicate the metadata log. The
     * response's replication list is empty if there is no active controller.
     */
    default DescribeQuorumResponse checkQuorum() {
        return describeQuorum();
    }

    /** Changes the metadata quorum's voters or leader, and returns the resulting voters. */
    List<QuorumVoter> changeQuorum(ChangeQuorumRequest change);

    /**
     * Permanently raises the cluster's feature level.
     *
     * @param level the new level; 0 for the highest that all registered brokers and voters support
     * @return the resulting level
     * @throws io.tidemark.client.TidemarkException if the level is below the current one, or a broker or voter is not
     *     known to support it
     */
    int upgradeFeatures(int level);

    @Override
    void close();
}
