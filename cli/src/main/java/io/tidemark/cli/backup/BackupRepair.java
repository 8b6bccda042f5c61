// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.backup.repository.Repair;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Json;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "repair",
        description =
                "Recreate lost objects from their copies, and give up the records of the others so that the next backup copies them again."
                        + " Reads every byte, and needs no cluster. Prints only the plan unless --yes is given. Exits with 3 if records are lost or anything remains to be repaired.",
        footer = {"", "Example:", "  tidemark backup repair --repo /mnt/backup --yes"})
final class BackupRepair implements Callable<Integer> {
    private final Session session;

    @Mixin
    private RepositoryOptions repository = new RepositoryOptions();

    @Mixin
    private ConsentOptions consent = new ConsentOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    record Report(boolean applied, @Json.Inline Repair repair) {}

    BackupRepair(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        Repair repair;
        try (ObjectStore store = repository.openStore(session.terminal())) {
            repair = consent.isConfirmed()
                    ? Repair.run(store, repository.passphrase())
                    : Repair.plan(store, repository.passphrase());
        }
        if (output.isJson()) {
            session.terminal().json(new Report(consent.isConfirmed(), repair));
        } else {
            print(repair, session.terminal());
        }
        return repair.isComplete() && (consent.isConfirmed() || repair.actions().isEmpty())
                ? ExitCode.OK
                : ExitCode.UNHEALTHY;
    }

    private void print(Repair repair, Terminal terminal) {
        repair.actions().forEach(terminal::line);
        repair.losses()
                .forEach(loss -> terminal.line("Lost: " + loss.topic() + "-" + loss.partition() + ", within "
                        + BackupText.offsets(loss.startOffset(), loss.endOffset())));
        repair.problems().forEach(problem -> terminal.line("Not repaired: " + problem));
        if (repair.actions().isEmpty() && repair.isComplete()) {
            terminal.line("There is nothing to repair.");
        } else if (!consent.isConfirmed()) {
            terminal.news("nothing was changed: recover what you can from a copy, then pass --yes to repair");
        } else if (repair.isComplete()) {
            terminal.line("The repository is repaired, and nothing was lost.");
        } else if (repair.lostHistory() || !repair.losses().isEmpty()) {
            terminal.line("Run 'tidemark backup run' now, to copy again what the cluster still has.");
        }
    }
}
