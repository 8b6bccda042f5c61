// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.ClusterCommand.AlterConfigs;
import io.tidemark.metadata.command.ClusterCommand.ConfigChange;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.ErrorCode;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Changes configs, all of a command or none. A new minimum of in-sync replicas or racks is written into each partition's record
 * together with forgetting the candidates for leadership, if the ISR can now commit without them; while a partition has no
 * in-sync replica these are all it has, so the change is refused (guard G33). A topic that becomes flushed is marked: what
 * its replicas counted before need not be on their disks. Partitions without a leader get one when
 * unclean elections become allowed.
 */
final class ConfigDecider {
    private final ClusterDraft cluster;
    private final SortedSet<UUID> topics = new TreeSet<>();
    private @Nullable PartitionKey offline;
    private String offlineConfig = "";
    private boolean changesRacks;
    private @Nullable String rackProblem;
    private @Nullable SiteChange sites;

    private ConfigDecider(ClusterDraft cluster) {
        this.cluster = cluster;
    }

    static Decision decide(ClusterDraft cluster, AlterConfigs command) {
        return new ConfigDecider(cluster).decide(command.changes());
    }

    private Decision decide(List<ConfigChange> changes) {
        for (ConfigChange change : changes) {
            Decision refusal = refuse(change);
            if (refusal != null) {
                return refusal;
            }
        }
        changes.forEach(this::set);
        if (changes.stream().anyMatch(change -> StoredLimits.isLimit(change.key()))) {
            String lockout = StoredLimits.lockout(
                    cluster.clusterConfigs(), cluster.before().brokers().keySet());
            if (lockout != null) {
                return cluster.refused(ErrorCode.ERROR_CODE_INVALID_CONFIG, lockout);
            }
        }
        sites = SiteChange.begin(cluster);
        for (UUID topicId : topics) {
            TopicImage topic = Objects.requireNonNull(cluster.before().topics().get(topicId));
            boolean isSwitched = DurabilitySwitch.begin(cluster, topicId);
            cluster.forEachPartition(topic, (key, partition) -> adapt(topic, key, partition, isSwitched));
        }
        if (rackProblem != null) {
            return cluster.refused(ErrorCode.ERROR_CODE_INVALID_CONFIG, rackProblem);
        }
        PartitionKey refused = offline;
        return refused == null
                ? cluster.done()
                : cluster.refused(
                        ErrorCode.ERROR_CODE_INVALID_REQUEST,
                        offlineConfig + " cannot change while partition "
                                + name(refused.topicId()) + "-" + refused.partition()
                                + " has no in-sync replica; restart a broker that hosts it first");
    }

    private @Nullable Decision refuse(ConfigChange change) {
        UUID topicId = change.topicId();
        TopicImage topic = topicId == null ? null : cluster.liveTopic(topicId);
        if (topicId != null && topic == null) {
            return cluster.noSuchTopic(topicId);
        }
        String value = change.value();
        String problem;
        if (topicId == null && ReplicationThrottles.isRate(change.key())) {
            problem = ReplicationThrottles.problem(cluster.before(), change.key(), value);
        } else if (topicId == null && change.key().equals(Sites.PRIMARY_RACK)) {
            problem = SiteRules.valueProblem(cluster.before(), value);
        } else if (topicId == null && StoredLimits.isLimit(change.key())) {
            problem = StoredLimits.problem(cluster.before(), change.key(), value);
        } else {
            problem = KafkaTopicConfigs.problemInCommand(
                    change.key(), value, cluster.before().featureLevel());
        }
        if (problem == null && topic != null) {
            problem = InSyncMinimum.problem(topic, change.key(), value);
        }
        if (problem == null && value != null && change.key().equals(RackMinimum.KEY)) {
            problem = RackMinimum.valueProblem(cluster.before(), topic, TopicConfigs.MIN_IN_SYNC_RACKS.parse(value));
        }
        return problem == null ? null : cluster.refused(ErrorCode.ERROR_CODE_INVALID_CONFIG, problem);
    }

    private void set(ConfigChange change) {
        UUID topicId = change.topicId();
        String name = KafkaTopicConfigs.storedName(change.key());
        changesRacks |= name.equals(RackMinimum.KEY);
        if (topicId == null) {
            cluster.setClusterConfig(name, change.value());
            topics.addAll(cluster.before().topics().keySet());
        } else {
            cluster.setTopicConfig(topicId, name, change.value());
            topics.add(topicId);
        }
    }

    private void adapt(TopicImage topic, PartitionKey key, PartitionImage partition, boolean isSwitched) {
        PartitionDraft draft = new PartitionDraft(partition);
        if (isSwitched) {
            DurabilitySwitch.awaitFlush(draft);
        }
        if (sites != null) {
            sites.apply(topic, key, draft);
        }
        if (topic.isDeleted()) {
            // It takes up the other changes when it comes back.
            cluster.put(key, draft);
            return;
        }
        TopicConfigs configs = cluster.configs(key.topicId());
        List<Integer> settled = Reassignment.settled(draft);
        int minRacks = RackMinimum.of(configs, settled.size());
        if (changesRacks && configs.get(TopicConfigs.MIN_IN_SYNC_RACKS) > partition.minRacks()) {
            checkRacks(key, settled);
            checkRacks(key, partition.target());
        }
        if (!InSyncMinimum.adopt(cluster, draft, configs)) {
            offline = key;
            offlineConfig =
                    minRacks == partition.minRacks() ? TopicConfigs.MIN_IN_SYNC_REPLICAS.name() : RackMinimum.KEY;
            return;
        }
        if (!draft.hasLeader() && configs.uncleanLeaderElection()) {
            LeaderElection.elect(cluster, key, draft);
        }
        cluster.put(key, draft);
    }

    private void checkRacks(PartitionKey key, List<Integer> replicas) {
        String problem = RackMinimum.problem(cluster.before(), cluster.configs(key.topicId()), false, replicas);
        if (problem != null && rackProblem == null) {
            rackProblem = "partition " + name(key.topicId()) + "-" + key.partition() + ": " + problem;
        }
    }

    private String name(UUID topicId) {
        TopicImage topic = cluster.before().topics().get(topicId);
        return topic == null ? topicId.toString() : topic.name();
    }
}
