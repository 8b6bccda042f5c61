// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.tidemark.v1.BrokerHeartbeatsRequest;
import io.tidemark.v1.CommandRecord;
import io.tidemark.v1.DescribeQuorumRequest;
import io.tidemark.v1.ReplicaFetchRequest;
import io.tidemark.v1.SubmitCommandRequest;
import java.util.OptionalInt;

/** Finds the node that a request claims to come from. */
final class Senders {
    private Senders() {}

    /** Empty if the request names no sender. */
    static OptionalInt of(Object request) {
        if (request instanceof ReplicaFetchRequest fetch) {
            return OptionalInt.of(fetch.getReplicaId());
        }
        if (request instanceof BrokerHeartbeatsRequest heartbeat) {
            return OptionalInt.of(heartbeat.getBroker().getBrokerId());
        }
        if (request instanceof DescribeQuorumRequest describe && describe.hasSender()) {
            return OptionalInt.of(describe.getSender().getNodeId());
        }
        return request instanceof SubmitCommandRequest submit ? ofCommand(submit.getCommand()) : OptionalInt.empty();
    }

    private static OptionalInt ofCommand(CommandRecord command) {
        return switch (command.getCommandCase()) {
            case REGISTER_BROKER -> OptionalInt.of(command.getRegisterBroker().getBrokerId());
            case SET_BROKER_LISTENERS ->
                OptionalInt.of(command.getSetBrokerListeners().getBroker().getBrokerId());
            case ALTER_PARTITIONS ->
                OptionalInt.of(command.getAlterPartitions().getSender().getBrokerId());
            case REPORT_FAILED_REPLICAS ->
                OptionalInt.of(command.getReportFailedReplicas().getSender().getBrokerId());
            case REPORT_RECOVERED_LOGS ->
                OptionalInt.of(command.getReportRecoveredLogs().getSender().getBrokerId());
            default -> OptionalInt.empty();
        };
    }
}
