// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import io.tidemark.metadata.image.ClientQuotaRules;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.SecurityTables;
import io.tidemark.v1.Acl;
import io.tidemark.v1.CommandRecord.CommandCase;
import io.tidemark.v1.QuotaChange;
import io.tidemark.v1.UserChange;
import java.util.List;

/** The commands that change users, ACLs and quotas. Each applies completely or not at all, and is safe to retry. */
public final class SecurityCommands {
    static final CommandFamily FAMILY = CommandFamily.of(
                    new CommandType<>(
                            AlterUsers.class,
                            Caller.ADMIN,
                            FeatureLevel.SECURITY,
                            CommandCase.ALTER_USERS,
                            (command, entry) -> entry.getAlterUsersBuilder().addAllChanges(command.changes()),
                            entry -> new AlterUsers(entry.getAlterUsers().getChangesList())),
                    new CommandType<>(
                            AlterAcls.class,
                            Caller.ADMIN,
                            FeatureLevel.SECURITY,
                            CommandCase.CHANGE_ACLS,
                            (command, entry) -> entry.getChangeAclsBuilder()
                                    .addAllAdd(command.add())
                                    .addAllRemove(command.remove()),
                            entry -> new AlterAcls(
                                    entry.getChangeAcls().getAddList(),
                                    entry.getChangeAcls().getRemoveList())),
                    new CommandType<>(
                            AlterQuotas.class,
                            Caller.ADMIN,
                            FeatureLevel.SECURITY,
                            CommandCase.ALTER_QUOTAS,
                            (command, entry) -> entry.getAlterQuotasBuilder().addAllChanges(command.changes()),
                            entry -> new AlterQuotas(entry.getAlterQuotas().getChangesList())),
                    new CommandType<>(
                            AlterClientQuotas.class,
                            Caller.ADMIN,
                            FeatureLevel.CLIENT_QUOTAS,
                            CommandCase.ALTER_CLIENT_QUOTAS,
                            (command, entry) ->
                                    entry.getAlterClientQuotasBuilder().addAllChanges(command.changes()),
                            entry -> new AlterClientQuotas(
                                    entry.getAlterClientQuotas().getChangesList())))
            .withTables(SecurityTables.USERS, SecurityTables.ACLS, SecurityTables.QUOTAS, ClientQuotaRules.TABLE);

    private SecurityCommands() {}

    /** Sets and removes password verifiers. */
    public record AlterUsers(List<UserChange> changes) implements ClusterCommand.Extension {
        /** Omits the verifiers. */
        @Override
        public String toString() {
            return "AlterUsers" + changes.stream().map(UserChange::getName).toList();
        }
    }

    /** Removes ACLs, then adds others. */
    public record AlterAcls(List<Acl> add, List<Acl> remove) implements ClusterCommand.Extension {}

    /** Sets and removes the byte rates of users. */
    public record AlterQuotas(List<QuotaChange> changes) implements ClusterCommand.Extension {}

    /** Sets and removes any quotas. */
    public record AlterClientQuotas(List<QuotaChange> changes) implements ClusterCommand.Extension {}
}
