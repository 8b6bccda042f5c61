// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.remote;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.v1.CommandRecord;
import io.tidemark.v1.CommandRecord.CommandCase;
import io.tidemark.v1.ErrorCode;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Keeps commands within one Raft entry, because Ratis makes the leader step down when it is given a larger one. A command
 * whose items are decided independently is split; any other oversized command is rejected.
 */
public final class CommandParts {
    /** The size limit of a Raft entry. */
    public static final int ENTRY_MAX_BYTES = 512 << 10;

    /** Leaves room for the entry's header and for the time and entropy that the controller adds. */
    static final int COMMAND_MAX_BYTES = ENTRY_MAX_BYTES - 1024;

    /** Every repeated field of these commands is empty or has one element per item. */
    private static final Set<CommandCase> DIVISIBLE = EnumSet.of(
            CommandCase.ALTER_PARTITIONS,
            CommandCase.ELECT_LEADERS,
            CommandCase.ELECT_RECOVERED,
            CommandCase.PROMOTE_PARTITIONS,
            CommandCase.PURGE_TOPICS,
            CommandCase.PUT_MIRROR_PARTITIONS,
            CommandCase.REASSIGN_PARTITIONS,
            CommandCase.REPORT_FAILED_REPLICAS,
            CommandCase.REPORT_RECOVERED_LOGS);

    private CommandParts() {}

    /**
     * Submits a command in as many parts as it needs, one after the other, and merges the results. If a part fails after
     * another was applied, the result is {@code QUORUM_UNAVAILABLE}, which tells the caller that the outcome is unknown.
     */
    public static CompletableFuture<CommandAnswer> submit(
            CommandRecord command, Function<CommandRecord, CompletableFuture<CommandAnswer>> submitPart) {
        List<CommandRecord> parts = split(command);
        if (!parts.stream().allMatch(CommandParts::fits)) {
            return CompletableFuture.completedFuture(CommandAnswer.failed(
                    ErrorCode.ERROR_CODE_INVALID_REQUEST,
                    "the request needs " + command.getSerializedSize() + " bytes in the metadata log and the limit is "
                            + COMMAND_MAX_BYTES + "; send it as several smaller requests",
                    -1));
        }
        CompletableFuture<CommandAnswer> result = submitPart.apply(parts.get(0));
        for (CommandRecord part : parts.subList(1, parts.size())) {
            result = result.thenCompose(earlier -> earlier.isOk()
                    ? submitPart.apply(part).thenApply(later -> merge(earlier, later))
                    : CompletableFuture.completedFuture(earlier));
        }
        return result;
    }

    private static boolean fits(CommandRecord command) {
        return command.getSerializedSize() <= COMMAND_MAX_BYTES;
    }

    private static List<CommandRecord> split(CommandRecord command) {
        if (fits(command)) {
            return List.of(command);
        }
        if (command.hasRegisterBroker()) {
            return List.of(withEveryLogUnclean(command));
        }
        return DIVISIBLE.contains(command.getCommandCase()) ? halve(command) : List.of(command);
    }

    private static List<CommandRecord> halve(CommandRecord command) {
        FieldDescriptor bodyField = CommandRecord.getDescriptor()
                .findFieldByNumber(command.getCommandCase().getNumber());
        Message body = (Message) command.getField(bodyField);
        Message.Builder first = body.toBuilder();
        Message.Builder second = body.toBuilder();
        body.getAllFields().forEach((field, value) -> {
            if (value instanceof List<?> items && items.size() > 1) {
                first.setField(field, items.subList(0, items.size() / 2));
                second.setField(field, items.subList(items.size() / 2, items.size()));
            }
        });
        if (first.build().equals(body)) {
            return List.of(command);
        }
        return Stream.of(first, second)
                .flatMap(half -> split(
                        command.toBuilder().setField(bodyField, half.build()).build())
                        .stream())
                .toList();
    }

    /**
     * A registration is atomic, so it cannot be split. A previous epoch that the broker never had makes the controller
     * distrust all its logs, which includes the listed ones.
     */
    private static CommandRecord withEveryLogUnclean(CommandRecord command) {
        return command.toBuilder()
                .setRegisterBroker(command.getRegisterBroker().toBuilder()
                        .clearUncleanPartitions()
                        .setPreviousBrokerEpoch(Long.MAX_VALUE))
                .build();
    }

    private static CommandAnswer merge(CommandAnswer earlier, CommandAnswer later) {
        if (!later.isOk()) {
            return CommandAnswer.failed(
                    ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE,
                    "only part of the request was applied; send it again: " + later.message(),
                    earlier.index());
        }
        List<CommandAnswer.PartitionOutcome> outcomes = Stream.concat(
                        earlier.partitions().stream(), later.partitions().stream())
                .toList();
        return new CommandAnswer(later.error(), "", later.index(), -1, null, outcomes, -1);
    }
}
