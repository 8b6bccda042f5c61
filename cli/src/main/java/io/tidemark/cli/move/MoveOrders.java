// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.move;

import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.admin.Admin;
import io.tidemark.metadata.image.SiteLayout;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.PartitionOutcome;
import io.tidemark.v1.Reassignment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Submits reassignments and reports each outcome. The exit code is 1 if any was rejected. */
public final class MoveOrders {
    /** Each request becomes one entry of the metadata log. */
    private static final int MAX_PER_REQUEST = 500;

    private MoveOrders() {}

    /** Prints one line or one JSON document per partition. */
    public static int carryOut(Terminal terminal, OutputOptions output, Admin admin, List<Reassignment> moves) {
        if (moves.isEmpty()) {
            MoveText.underWay(terminal, output, List.of());
        }
        return submit(terminal, admin, moves, move -> MoveText.one(terminal, output, move));
    }

    /** Like {@link #carryOut}, but the JSON form is a single document. */
    public static int carryOutAsList(Terminal terminal, OutputOptions output, Admin admin, List<Reassignment> moves) {
        if (!output.isJson()) {
            return carryOut(terminal, output, admin, moves);
        }
        List<Move> accepted = new ArrayList<>();
        int exitCode = submit(terminal, admin, moves, accepted::add);
        MoveText.underWay(terminal, output, accepted);
        return exitCode;
    }

    /** Returns the moves with a replication limit; 0 means none. */
    public static List<Reassignment> throttled(List<Reassignment> moves, long bytesPerSecond) {
        return moves.stream()
                .map(move ->
                        move.toBuilder().setThrottleBytesPerS(bytesPerSecond).build())
                .toList();
    }

    private static int submit(Terminal terminal, Admin admin, List<Reassignment> moves, Consumer<Move> accepted) {
        int exitCode = ExitCode.OK;
        for (int start = 0; start < moves.size(); start += MAX_PER_REQUEST) {
            List<PartitionOutcome> outcomes =
                    admin.reassign(moves.subList(start, Math.min(moves.size(), start + MAX_PER_REQUEST)));
            for (int i = 0; i < outcomes.size(); i++) {
                Reassignment move = moves.get(start + i);
                PartitionOutcome outcome = outcomes.get(i);
                if (outcome.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED) {
                    accepted.accept(new Move(move.getTopic(), move.getPartition(), outcome.getRecord()));
                } else {
                    terminal.error("partition " + move.getTopic() + "-" + move.getPartition() + ": "
                            + reason(admin, move, outcome.getError()));
                    exitCode = ExitCode.ERROR;
                }
            }
        }
        return exitCode;
    }

    private static String reason(Admin admin, Reassignment move, ErrorCode error) {
        if (error != ErrorCode.ERROR_CODE_INVALID_CONFIG || move.getForce()) {
            return MoveText.reason(error);
        }
        DescribeClusterResponse cluster = admin.describeCluster();
        Map<Integer, String> racks = new HashMap<>();
        cluster.getBrokersList().forEach(broker -> racks.put(broker.getBrokerId(), broker.getRack()));
        String problem = cluster.getPrimaryRack().isEmpty()
                ? null
                : new SiteLayout(cluster.getPrimaryRack(), racks::get).problem(move.getReplicasList());
        return problem == null ? MoveText.reason(error) : problem + ", or 'tidemark partition reassign --force'";
    }
}
