// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;

/** Decides whether a broker has rejoined every ISR, so that a rolling restart may stop the next node. */
public final class InSyncProbe {
    private InSyncProbe() {}

    /** The same, optionally without leaderless partitions, with which no replica can catch up. */
    public static String problem(ClusterImage image, int brokerId, long brokerEpoch, boolean countsLeaderless) {
        BrokerImage broker = image.brokers().get(brokerId);
        if (broker == null || broker.brokerEpoch() != brokerEpoch || !broker.isEligible()) {
            return "broker " + brokerId + " is not registered, is fenced or is shutting down";
        }
        long behind = ClusterSamples.livePartitions(image)
                .filter(partition -> partition.replicas().contains(brokerId)
                        && !partition.adding().contains(brokerId))
                .filter(partition -> partition.hasLeader() ? !partition.isr().contains(brokerId) : countsLeaderless)
                .count();
        return behind == 0
                ? ""
                : "replicas out of sync: " + behind + "; see 'tidemark topic describe --under-replicated'";
    }
}
