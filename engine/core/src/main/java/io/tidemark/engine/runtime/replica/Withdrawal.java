// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.replica;

import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The partitions whose clients a broker without a lease sends away, because they may have a leader that it cannot learn of (R62).
 * Pure and immutable.
 *
 * @param led the partitions that it no longer claims to lead, each with the replica that the controller would elect
 * @param followed the partitions that it is in sync for without hearing their leader, so that consumers would wait here in vain
 * @param leadsNothing whether it has withdrawn from something, and from every partition that it leads
 */
public record Withdrawal(Map<PartitionKey, Integer> led, Set<PartitionKey> followed, boolean leadsNothing) {
    /** The broker serves all its partitions. */
    public static final Withdrawal NONE = new Withdrawal(new HashMap<>(), new HashSet<>(), false);

    /**
     * The peers that have been silent for too long, and whose processes may be running.
     *
     * @param followers those that fetch nothing from this broker
     * @param leaders those that serve none of this broker's fetches
     */
    record Silence(Set<Integer> followers, Set<Integer> leaders) {}

    static Withdrawal of(ClusterImage image, int brokerId, Silence silence) {
        Map<PartitionKey, Integer> led = new HashMap<>();
        Set<PartitionKey> followed = new HashSet<>();
        boolean keepsAny = false;
        for (TopicImage topic : image.topics().values()) {
            boolean unclean = TopicConfigs.of(image, topic.topicId()).uncleanLeaderElection();
            int number = 0;
            for (PartitionImage partition : topic.partitions()) {
                PartitionKey key = new PartitionKey(topic.topicId(), number++);
                if (partition.leader() == brokerId) {
                    int successor = silentSuccessor(image, partition, unclean, silence.followers());
                    if (successor == PartitionImage.NO_LEADER) {
                        keepsAny = true;
                    } else {
                        led.put(key, successor);
                    }
                } else if (partition.isr().contains(brokerId)
                        && silence.leaders().contains(partition.leader())) {
                    followed.add(key);
                }
            }
        }
        return led.isEmpty() && followed.isEmpty() ? NONE : new Withdrawal(led, followed, !keepsAny);
    }

    /** A successor stops fetching before it leads, so only a silent replica can be one. The ISR is preferred, as in an election. */
    private static int silentSuccessor(
            ClusterImage image, PartitionImage partition, boolean unclean, Set<Integer> silent) {
        int outsideIsr = PartitionImage.NO_LEADER;
        for (int replica : partition.replicas()) {
            BrokerImage broker = image.brokers().get(replica);
            if (!silent.contains(replica) || broker == null || !broker.isEligible()) {
                continue;
            }
            if (partition.isr().contains(replica)) {
                return replica;
            }
            if (outsideIsr == PartitionImage.NO_LEADER
                    && (unclean || partition.elr().contains(replica))) {
                outsideIsr = replica;
            }
        }
        return outsideIsr;
    }

    /** Whether the replica of this partition refuses clients. */
    public boolean covers(PartitionKey key) {
        return !isEmpty() && (led.containsKey(key) || followed.contains(key));
    }

    /** The rest of a sentence about the broker. */
    public String describe() {
        return "has no lease and its peers are silent, so it sends away the clients of " + led.size()
                + " partitions that it leads and " + followed.size()
                + " that it follows; check the network between the nodes";
    }

    public boolean isEmpty() {
        return led.isEmpty() && followed.isEmpty();
    }
}
