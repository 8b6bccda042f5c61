// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import io.tidemark.metadata.image.Table;
import io.tidemark.v1.CommandRecord;
import java.util.List;

/** Every command and table that this software knows. */
final class MetadataSchema {
    private static final List<CommandFamily> FAMILIES = List.of(
            ClusterWideCommands.FAMILY,
            BrokerCommands.FAMILY,
            BackupCommands.FAMILY,
            DemotionCommands.FAMILY,
            DrillCommands.FAMILY,
            GroupConfigCommands.FAMILY,
            RetractionCommands.FAMILY,
            RequestStop.FAMILY,
            BalancerCommands.FAMILY,
            ListenerCommands.FAMILY,
            SecurityCommands.FAMILY,
            TierFamily.FAMILY,
            TopicCommands.FAMILY,
            TopicStateCommands.FAMILY,
            AddWithinShare.FAMILY,
            PartitionCommands.FAMILY,
            RecoveryCommands.FAMILY);

    private static final List<CommandType<?>> COMMANDS =
            FAMILIES.stream().flatMap(family -> family.commands().stream()).toList();
    private static final List<Table<?, ?>> TABLES =
            FAMILIES.stream().flatMap(family -> family.tables().stream()).toList();

    private MetadataSchema() {}

    static List<CommandType<?>> commands() {
        return COMMANDS;
    }

    static List<Table<?, ?>> tables() {
        return TABLES;
    }

    static CommandType<?> typeOf(ClusterCommand command) {
        for (CommandType<?> type : COMMANDS) {
            if (type.recordClass().isInstance(command)) {
                return type;
            }
        }
        throw new IllegalArgumentException(command.getClass().getName() + " is not declared in any command family");
    }

    static CommandType<?> typeOf(CommandRecord entry) throws MetadataFormatException {
        for (CommandType<?> type : COMMANDS) {
            if (type.field() == entry.getCommandCase()) {
                return type;
            }
        }
        throw new MetadataFormatException("the command is empty or of a kind that this version does not know");
    }
}
