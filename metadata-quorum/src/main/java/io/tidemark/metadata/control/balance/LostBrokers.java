// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control.balance;

import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Distinguishes lost brokers from those that are only down. Both are identified by their unique broker epochs. */
final class LostBrokers {
    private final Map<Long, Long> downSinceMs = new HashMap<>();
    private final SortedSet<Long> lost;

    /** Takes over the previous controller's verdicts. For other brokers the time starts again. */
    LostBrokers(ClusterImage image) {
        lost = new TreeSet<>(BalancerCommands.status(image).getLostBrokerEpochsList());
    }

    void observe(ClusterImage image, long nowMs) {
        Set<Long> down = new HashSet<>();
        for (BrokerImage broker : image.brokers().values()) {
            if (broker.fenced()) {
                down.add(broker.brokerEpoch());
                downSinceMs.putIfAbsent(broker.brokerEpoch(), nowMs);
            }
        }
        downSinceMs.keySet().retainAll(down);
        lost.retainAll(down);
    }

    /** The ids of the lost brokers, including unregistered ones. An outage does not count towards anybody's time. */
    Set<Integer> find(Plan plan, long nowMs) {
        if (plan.isOutage()) {
            downSinceMs.replaceAll((epoch, sinceMs) -> nowMs);
        }
        Set<Integer> ids = new TreeSet<>(plan.holders());
        ids.removeAll(plan.image().brokers().keySet());
        for (BrokerImage broker : plan.image().brokers().values()) {
            Long sinceMs = downSinceMs.get(broker.brokerEpoch());
            if (sinceMs != null && nowMs - sinceMs >= plan.settings().getLostAfterMs()) {
                lost.add(broker.brokerEpoch());
            }
            if (lost.contains(broker.brokerEpoch())) {
                ids.add(broker.brokerId());
            }
        }
        return ids;
    }

    SortedSet<Long> epochs() {
        return lost;
    }
}
