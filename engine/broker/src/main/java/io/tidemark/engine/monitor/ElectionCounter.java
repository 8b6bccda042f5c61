// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.engine.observe.Metric;
import io.tidemark.metadata.client.ImageListener;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Demotion;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Counts the cluster's leader elections by the reason that the previous leader left. A node that receives several elections of
 * a partition in one delta counts one. Runs on the metadata delivery thread.
 */
public final class ElectionCounter implements ImageListener {
    private final Counter planned;
    private final Counter unplanned;
    private final Counter unclean;

    /** For each leaderless partition, the counter of its next election. */
    private final Map<PartitionKey, Counter> pending = new HashMap<>();

    /** Registers the counters at 0. */
    public ElectionCounter(MeterRegistry registry) {
        planned = Metric.LEADER_ELECTIONS.counter(registry, "planned");
        unplanned = Metric.LEADER_ELECTIONS.counter(registry, "unplanned");
        unclean = Metric.LEADER_ELECTIONS.counter(registry, "unclean");
    }

    @Override
    public void onImage(ClusterImage before, ClusterImage after, ClusterDelta delta) {
        Set<PartitionKey> changed = new HashSet<>(delta.partitions().keySet());
        for (TopicImage topic : delta.newTopics()) {
            IntStream.range(0, topic.partitions().size())
                    .forEach(number -> changed.add(new PartitionKey(topic.topicId(), number)));
        }
        changed.forEach(key -> compare(before, after, key));
        if (!delta.deletedTopics().isEmpty()) {
            pending.keySet().removeIf(key -> delta.deletedTopics().contains(key.topicId()));
        }
    }

    private void compare(ClusterImage before, ClusterImage after, PartitionKey key) {
        PartitionImage old = before.partition(key);
        PartitionImage now = after.partition(key);
        TopicImage topic = after.topics().get(key.topicId());
        if (old == null || now == null || topic == null || topic.isDeleted()) {
            return;
        }
        if (old.hasLeader() && old.leader() != now.leader()) {
            pending.put(key, leftAsPlanned(old.leader(), now, after) ? planned : unplanned);
        }
        if (now.hasLeader()) {
            Counter kind = pending.remove(key);
            if (now.lastUncleanLeaderEpoch() > old.lastUncleanLeaderEpoch()) {
                unclean.increment();
            } else if (kind != null) {
                kind.increment();
            }
        }
    }

    private static boolean leftAsPlanned(int leader, PartitionImage partition, ClusterImage image) {
        BrokerImage broker = image.brokers().get(leader);
        Demotion demotion = Demotion.of(image, leader);
        if (broker == null || (demotion != null && demotion.isFailing())) {
            return false;
        }
        boolean replicaFailed =
                partition.replicas().contains(leader) && !partition.isr().contains(leader);
        return broker.inControlledShutdown() || (!broker.fenced() && !replicaFailed);
    }
}
