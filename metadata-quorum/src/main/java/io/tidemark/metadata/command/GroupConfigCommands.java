// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.GroupConfigs;
import io.tidemark.v1.CommandRecord.CommandCase;

/** The command and the table for the configs of groups. */
final class GroupConfigCommands {
    static final CommandFamily FAMILY = CommandFamily.of(new CommandType<>(
                    AlterGroupConfigs.class,
                    Caller.ADMIN,
                    FeatureLevel.GROUP_CONFIGS,
                    CommandCase.CHANGE_GROUP_CONFIGS,
                    (command, entry) -> entry.setChangeGroupConfigs(command.change()),
                    entry -> new AlterGroupConfigs(entry.getChangeGroupConfigs())))
            .withTables(GroupConfigs.TABLE);

    private GroupConfigCommands() {}
}
