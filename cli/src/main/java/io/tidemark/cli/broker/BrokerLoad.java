// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.broker;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.text.HostPort;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import java.util.List;

/**
 * A broker and what it carries.
 *
 * @param broker the broker
 * @param leaders partitions that it leads
 * @param replicas partitions of which it is a replica
 * @param inSync partitions in whose in-sync replicas it is
 */
record BrokerLoad(BrokerDescription broker, int leaders, int replicas, int inSync) {
    static BrokerLoad of(BrokerDescription broker, List<TopicDescription> topics) {
        int brokerId = broker.getBrokerId();
        int leaders = 0;
        int replicas = 0;
        int inSync = 0;
        for (TopicDescription topic : topics) {
            for (PartitionRecord partition : topic.getPartitionsList()) {
                leaders += partition.getLeader() == brokerId ? 1 : 0;
                replicas += partition.getReplicasList().contains(brokerId) ? 1 : 0;
                inSync += partition.getIsrList().contains(brokerId) ? 1 : 0;
            }
        }
        return new BrokerLoad(broker, leaders, replicas, inSync);
    }

    /** The broker with this id, which must be registered. */
    static BrokerDescription find(DescribeClusterResponse cluster, int brokerId) {
        return cluster.getBrokersList().stream()
                .filter(broker -> broker.getBrokerId() == brokerId)
                .findFirst()
                .orElseThrow(() ->
                        CommandException.failed("there is no broker " + brokerId + ": see 'tidemark broker list'"));
    }

    String state() {
        if (broker.getInControlledShutdown()) {
            // The flag stays set after the process has exited; the controller then fences the broker.
            return broker.getFenced() ? "down" : "stopping";
        }
        if (broker.getFenced()) {
            return "fenced";
        }
        return switch (broker.getDemotion()) {
            case DEMOTION_STATE_UNSPECIFIED ->
                broker.getDecommissioned() ? "decommissioned" : broker.getDraining() ? "drained" : "up";
            case DEMOTION_STATE_PROBATION -> "probation";
            default -> "demoted";
        };
    }

    String address() {
        return new HostPort(broker.getEndpoint().getHost(), broker.getEndpoint().getPort()).toString();
    }

    Summary toJson(int controllerId) {
        return new Summary(
                broker.getBrokerId(),
                broker.getBrokerEpoch(),
                state(),
                address(),
                broker.getRack(),
                broker.getBrokerId() == controllerId,
                leaders,
                replicas,
                inSync);
    }

    record Summary(
            int id,
            long brokerEpoch,
            String state,
            String address,
            String rack,
            boolean controller,
            int leaders,
            int replicas,
            int inSync) {}
}
