// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.move;

import io.tidemark.cli.terminal.Json;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.Reassignment;
import io.tidemark.wire.ErrorMessages;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Moves of partitions in words and as JSON. */
public final class MoveText {
    private MoveText() {}

    /** Moves that could be made, or that are asked for. */
    public static void planned(Terminal terminal, OutputOptions output, List<Reassignment> moves, String none) {
        if (output.isJson()) {
            terminal.json(Map.of("moves", moves.stream().map(PlannedJson::of).toList()));
        } else if (moves.isEmpty()) {
            terminal.line(none);
        } else {
            moves.forEach(move -> terminal.line("Topic: " + move.getTopic() + "  Partition: " + move.getPartition()
                    + "  New replicas: " + move.getReplicasList()));
        }
    }

    /** Prints the reassignments in progress, each with the number of new replicas that are in sync and what it waits for. */
    public static void underWay(Terminal terminal, OutputOptions output, List<Move> moves) {
        if (output.isJson()) {
            terminal.json(Map.of("moves", moves.stream().map(MoveText::json).toList()));
        } else if (moves.isEmpty()) {
            terminal.line("No move is under way.");
        } else {
            moves.forEach(move -> terminal.line(line(move) + "  In sync: " + move.caughtUp() + " of "
                    + move.record().getAddingCount() + " new  Waiting for: " + move.waitsFor()));
        }
    }

    static void one(Terminal terminal, OutputOptions output, Move move) {
        if (output.isJson()) {
            terminal.json(json(move));
        } else {
            terminal.line(line(move));
        }
    }

    /** Why a move was refused. */
    static String reason(ErrorCode error) {
        return switch (error) {
            case ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION -> "there is no such partition";
            case ERROR_CODE_INVALID_REPLICATION_FACTOR -> "the replicas must be registered brokers, each named once";
            case ERROR_CODE_INVALID_CONFIG ->
                "the replicas span fewer racks than min.insync.racks; choose brokers in more racks, or lower it";
            case ERROR_CODE_NO_REASSIGNMENT_IN_PROGRESS -> "no reassignment is in progress";
            case ERROR_CODE_ELIGIBLE_LEADERS_NOT_AVAILABLE ->
                "too few of the remaining replicas are in sync; wait for them to catch up";
            case ERROR_CODE_INVALID_REQUEST -> "the throttle must be at least 1 byte per second";
            default -> ErrorMessages.of(error);
        };
    }

    private static String line(Move move) {
        PartitionRecord record = move.record();
        return "Topic: " + move.topic() + "  Partition: " + move.partition() + "  Replicas: "
                + record.getReplicasList() + "  Adding: " + record.getAddingList() + "  Removing: "
                + record.getRemovingList()
                + (record.getThrottleBytesPerS() > 0 ? "  Throttle: " + record.getThrottleBytesPerS() + " B/s" : "");
    }

    private static MoveJson json(Move move) {
        PartitionRecord record = move.record();
        return new MoveJson(
                move.topic(),
                move.partition(),
                record.getReplicasList(),
                record.getAddingList(),
                record.getRemovingList(),
                record.getThrottleBytesPerS() > 0 ? record.getThrottleBytesPerS() : null,
                record.getIsrList(),
                move.awaited());
    }

    private record MoveJson(
            String topic,
            int partition,
            List<Integer> replicas,
            List<Integer> adding,
            List<Integer> removing,
            @Json.OmitNull @Nullable Long throttleBytesPerSecond,
            List<Integer> isr,
            List<Integer> waitingFor) {}

    private record PlannedJson(String topic, int partition, List<Integer> replicas) {
        static PlannedJson of(Reassignment move) {
            return new PlannedJson(move.getTopic(), move.getPartition(), move.getReplicasList());
        }
    }
}
