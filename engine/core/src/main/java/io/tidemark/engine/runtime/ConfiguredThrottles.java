// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.metadata.control.ReplicationThrottles;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Applies Kafka's {@link ReplicationThrottles} to this broker's fetches. Replicas that are in sync are never throttled.
 * The followers also enforce a leader's rate: each broker that fetches throttled replicas from it takes an equal share.
 * Thread-safe.
 */
final class ConfiguredThrottles {
    private final int brokerId;
    private volatile Plan plan = new Plan(ClusterImage.EMPTY, Map.of());

    /** By the broker whose rate they enforce: this one as a follower, any other as a leader. */
    private final Map<Integer, ReplicationQuota> quotas = new HashMap<>();

    private record Plan(ClusterImage image, Map<PartitionKey, List<ReplicationQuota>> quotas) {}

    ConfiguredThrottles(int brokerId) {
        this.brokerId = brokerId;
    }

    /** Milliseconds until the partition may be fetched; 0 for now. */
    long waitMs(ClusterImage image, PartitionKey key, long nowMs) {
        long waitMs = 0;
        for (ReplicationQuota quota : quotasOf(image, key, nowMs)) {
            synchronized (this) {
                waitMs = Math.max(waitMs, quota.waitMs(nowMs));
            }
        }
        return waitMs;
    }

    void onTaken(ClusterImage image, PartitionKey key, long bytes, long nowMs) {
        for (ReplicationQuota quota : quotasOf(image, key, nowMs)) {
            synchronized (this) {
                quota.onTaken(bytes, nowMs);
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // A plan holds for one image.
    private List<ReplicationQuota> quotasOf(ClusterImage image, PartitionKey key, long nowMs) {
        Plan current = plan;
        if (current.image != image) {
            current = replan(image, nowMs);
        }
        return current.quotas.getOrDefault(key, List.of());
    }

    private synchronized Plan replan(ClusterImage image, long nowMs) {
        Demand demand = new Demand(image);
        if (image.clusterConfigs().keySet().stream().anyMatch(ReplicationThrottles::isRate)) {
            image.topics().values().forEach(demand::add);
        }
        Map<PartitionKey, List<ReplicationQuota>> byPartition = new HashMap<>();
        quotas.keySet().retainAll(demand.partitions.keySet());
        demand.partitions.forEach((limitedId, keys) -> {
            ReplicationQuota quota = quotas.computeIfAbsent(limitedId, id -> new ReplicationQuota());
            quota.setRate(demand.share(limitedId), nowMs);
            keys.forEach(key -> byPartition
                    .computeIfAbsent(key, absent -> new ArrayList<>())
                    .add(quota));
        });
        plan = new Plan(image, byPartition);
        return plan;
    }

    /** The throttled replicas of one image. */
    private final class Demand {
        private final ClusterImage image;

        /** This broker's throttled partitions, by the broker whose rate applies. */
        private final Map<Integer, List<PartitionKey>> partitions = new HashMap<>();

        private final Map<Integer, Set<Integer>> followersByLeader = new HashMap<>();

        Demand(ClusterImage image) {
            this.image = image;
        }

        void add(TopicImage topic) {
            Set<String> leaders = listed(topic, ReplicationThrottles.LEADER_REPLICAS);
            Set<String> followers = listed(topic, ReplicationThrottles.FOLLOWER_REPLICAS);
            for (int number = 0;
                    !topic.isDeleted() && number < topic.partitions().size();
                    number++) {
                PartitionImage partition = topic.partitions().get(number);
                int leader = partition.leader();
                for (int replica : partition.replicas()) {
                    if (!partition.hasLeader() || partition.isr().contains(replica) || !isRunning(replica)) {
                        continue;
                    }
                    PartitionKey key = new PartitionKey(topic.topicId(), number);
                    if (isListed(leaders, number, leader)) {
                        followersByLeader
                                .computeIfAbsent(leader, id -> new HashSet<>())
                                .add(replica);
                        limit(replica, key, leader);
                    }
                    if (isListed(followers, number, replica)) {
                        limit(replica, key, replica);
                    }
                }
            }
        }

        private void limit(int replica, PartitionKey key, int limitedId) {
            if (replica == brokerId && rate(limitedId) < Long.MAX_VALUE) {
                partitions.computeIfAbsent(limitedId, id -> new ArrayList<>()).add(key);
            }
        }

        private long rate(int limitedId) {
            return ReplicationThrottles.rate(
                    image,
                    limitedId,
                    limitedId == brokerId ? ReplicationThrottles.FOLLOWER_RATE : ReplicationThrottles.LEADER_RATE);
        }

        long share(int limitedId) {
            int takers = limitedId == brokerId
                    ? 1
                    : followersByLeader
                            .getOrDefault(limitedId, Set.of(brokerId))
                            .size();
            return Math.max(1, rate(limitedId) / takers);
        }

        private boolean isRunning(int replica) {
            BrokerImage broker = image.brokers().get(replica);
            return replica == brokerId || (broker != null && !broker.fenced());
        }

        private Set<String> listed(TopicImage topic, String config) {
            String list =
                    topic.configs().getOrDefault(config, image.clusterConfigs().getOrDefault(config, ""));
            return Set.copyOf(List.of(list.split(",", -1)));
        }

        private static boolean isListed(Set<String> replicas, int partition, int replica) {
            return replicas.contains("*") || replicas.contains(partition + ":" + replica);
        }
    }
}
