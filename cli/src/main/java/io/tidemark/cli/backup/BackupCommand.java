// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.cli.terminal.Session;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code tidemark backup}: the commands on backup repositories. */
@Command(
        name = "backup",
        description = "Back up topics, group offsets, ACLs, users and quotas, and restore them to a point in time.",
        footer = {
            "",
            "Examples:",
            "  tidemark backup run --repo /mnt/backup --follow",
            "  tidemark backup list --repo /mnt/backup"
        })
public final class BackupCommand {
    private BackupCommand() {}

    /** The command with its subcommands. */
    public static CommandLine commandLine(Session session) {
        CommandLine backup = new CommandLine(new BackupCommand());
        backup.addSubcommand(new BackupRun(session));
        backup.addSubcommand(new BackupRestore(session));
        backup.addSubcommand(new BackupFinish(session));
        backup.addSubcommand(new BackupRestoreAcls(session));
        backup.addSubcommand(new BackupRestoreUsers(session));
        backup.addSubcommand(new BackupList(session));
        backup.addSubcommand(new BackupVerify(session));
        backup.addSubcommand(new BackupPrune(session));
        backup.addSubcommand(new BackupRepair(session));
        backup.addSubcommand(new BackupChangePassphrase(session));
        return backup;
    }
}
