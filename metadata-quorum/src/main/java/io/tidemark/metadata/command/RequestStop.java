// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.Table;
import io.tidemark.v1.CommandRecord;
import io.tidemark.v1.CommandRecord.CommandCase;
import io.tidemark.v1.StopGrantRecord;
import io.tidemark.v1.StopRequest;
import java.util.List;

/**
 * Asks whether a node may stop. If so, its broker's controlled shutdown begins in the same step.
 *
 * @param brokerEpoch epoch of the node's broker; -1 if it has not registered one
 * @param voterCount number of voters; 0 if the node is not one
 * @param liveVoters the voters that the controller has just found replicating
 * @param exitMs time within which the node exits once it may stop
 */
public record RequestStop(int nodeId, long brokerEpoch, int voterCount, List<Integer> liveVoters, int exitMs)
        implements ClusterCommand.Extension {
    /** The latest stop granted to each voter, by node id. */
    public static final Table<Integer, StopGrantRecord> GRANTS =
            Table.of("stop-grants", StopGrantRecord.parser(), StopGrantRecord::getNodeId);

    static final CommandFamily FAMILY = CommandFamily.of(new CommandType<>(
                    RequestStop.class,
                    Caller.BROKER,
                    FeatureLevel.SELF_REPAIR,
                    CommandCase.REQUEST_STOP,
                    RequestStop::write,
                    entry -> read(entry.getRequestStop())))
            .withTables(GRANTS);

    private void write(CommandRecord.Builder entry) {
        entry.setRequestStop(StopRequest.newBuilder()
                .setNodeId(nodeId)
                .setBrokerEpoch(brokerEpoch)
                .setVoterCount(voterCount)
                .addAllLiveVoters(liveVoters)
                .setExitMs(exitMs));
    }

    private static RequestStop read(StopRequest message) {
        return new RequestStop(
                message.getNodeId(),
                message.getBrokerEpoch(),
                message.getVoterCount(),
                List.copyOf(message.getLiveVotersList()),
                message.getExitMs());
    }
}
