// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "change-passphrase",
        description =
                "Change the passphrase of an encrypted repository without rewriting its data. Needs no cluster, and may run while a backup does.",
        footer = {
            "",
            "Example:",
            "  tidemark backup change-passphrase --repo /mnt/backup \\",
            "      --passphrase-file old.key --new-passphrase-file new.key"
        })
final class BackupChangePassphrase implements Callable<Integer> {
    private final Session session;

    @Mixin
    private RepositoryOptions repository = new RepositoryOptions();

    @Option(
            names = "--new-passphrase-file",
            required = true,
            paramLabel = "FILE",
            description = "A file with the new passphrase, on one line.")
    private Path newFile = Path.of("");

    @Mixin
    private OutputOptions output = new OutputOptions();

    BackupChangePassphrase(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        String current = repository.passphrase();
        String next = RepositoryOptions.fromFile(newFile);
        if (current == null) {
            throw CommandException.usage(
                    "give the current passphrase with --passphrase-file; an unencrypted repository cannot be encrypted");
        }
        if (current.equals(next)) {
            throw CommandException.usage("the new passphrase is the current one");
        }
        try (ObjectStore store = repository.openStore(session.terminal())) {
            Repository.changePassphrase(store, current, next);
            if (output.isJson()) {
                session.terminal().json(Map.of("location", store.location()));
            } else {
                session.terminal().line("Changed the passphrase of " + store.location() + ".");
            }
        }
        session.terminal()
                .news(
                        "earlier copies and versions of the objects config and config_copy still open with the old passphrase");
        return ExitCode.OK;
    }
}
