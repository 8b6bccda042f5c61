// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.v1.BalancerMode;
import io.tidemark.v1.BalancerWait;
import io.tidemark.v1.DescribeBalancerResponse;
import io.tidemark.v1.TopicDescription;
import java.util.ArrayList;
import java.util.List;

/** Recommends the balancer where it could repair a topic, and reports what blocks it. Pure. */
final class BalancerCheckup {
    private BalancerCheckup() {}

    static List<Finding> run(DescribeBalancerResponse balancer, List<TopicDescription> topics) {
        List<Finding> findings = new ArrayList<>();
        boolean hasSpareBroker = topics.stream()
                .flatMap(topic -> topic.getPartitionsList().stream())
                .mapToInt(partition -> partition.getReplicasCount() - partition.getAddingCount())
                .anyMatch(replicas -> replicas > 1 && replicas < balancer.getBrokersCount());
        if (hasSpareBroker && balancer.getSettings().getMode() == BalancerMode.BALANCER_MODE_OFF) {
            findings.add(new Finding(
                    FindingCode.BALANCER_OFF,
                    Resource.QUORUM,
                    "does not replace the replicas of a lost broker: the balancer is off",
                    "run 'tidemark balancer set --mode repair', or use --mode balance to fill new brokers too"));
        }
        balancer.getWaitsList().stream()
                .filter(BalancerWait::getBlocked)
                .forEach(wait -> findings.add(new Finding(
                        FindingCode.BALANCER_BLOCKED,
                        Resource.QUORUM,
                        "cannot move replicas: " + wait.getReason(),
                        "see 'tidemark balancer status'")));
        return findings;
    }
}
