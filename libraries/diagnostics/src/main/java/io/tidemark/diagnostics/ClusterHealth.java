// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the current problems in a description of a cluster. Pure. */
final class ClusterHealth {
    private ClusterHealth() {}

    static List<Finding> problems(QuorumHealth quorum, DescribeClusterResponse cluster, List<TopicDescription> topics) {
        List<Finding> findings = new ArrayList<>(quorum.problems());
        if (quorum.isDown()) {
            findings.add(
                    0,
                    new Finding(
                            FindingCode.METADATA_STALE,
                            Resource.QUORUM,
                            "is down, so this view is stale: brokers and partitions may have failed without being listed",
                            "restore the quorum, then check again"));
        }
        for (BrokerDescription broker : cluster.getBrokersList()) {
            problem(broker).ifPresent(findings::add);
        }
        for (TopicDescription topic : topics) {
            for (PartitionRecord partition : topic.getPartitionsList()) {
                new PartitionHealth(partition).problem(topic.getName()).ifPresent(findings::add);
            }
        }
        return findings;
    }

    private static Optional<Finding> problem(BrokerDescription broker) {
        if (broker.getFenced()) {
            return Optional.of(new Finding(
                    FindingCode.BROKER_FENCED,
                    Resource.broker(broker.getBrokerId()),
                    "is down or unreachable",
                    "start the broker, or check its log and its connection to the quorum"));
        }
        String remedy =
                switch (broker.getDemotion()) {
                    case DEMOTION_STATE_STALLED -> "check the volume under its log.dirs";
                    case DEMOTION_STATE_DISK_FULL ->
                        "trim a topic or delete it with --purge, lower its retention, or grow the volume";
                    default -> "check its advertised.listeners and the network between the brokers";
                };
        return demotionCause(broker)
                .map(cause -> new Finding(
                        FindingCode.BROKER_DEMOTED,
                        Resource.broker(broker.getBrokerId()),
                        "is demoted: " + cause,
                        remedy));
    }

    /** Empty for a broker that works, including one on probation. */
    static Optional<String> demotionCause(BrokerDescription broker) {
        return switch (broker.getDemotion()) {
            case DEMOTION_STATE_UNSPECIFIED, DEMOTION_STATE_PROBATION -> Optional.empty();
            case DEMOTION_STATE_STALLED -> Optional.of("its storage is stalled");
            case DEMOTION_STATE_DISK_FULL -> Optional.of("its disk is full");
            case DEMOTION_STATE_UNREACHABLE -> Optional.of("other brokers cannot reach its advertised address");
            case DEMOTION_STATE_ISOLATED -> Optional.of("it and the other brokers cannot reach each other");
            case UNRECOGNIZED -> Optional.of("its log gives the cause");
        };
    }
}
