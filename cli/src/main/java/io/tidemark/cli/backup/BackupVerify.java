// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.backup.repository.Verification;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Json;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "verify",
        description =
                "Read and check every byte of a repository. Needs no cluster. Exits with 3 if an object is missing or corrupt.",
        footer = {"", "Example:", "  tidemark backup verify --repo /mnt/backup"})
final class BackupVerify implements Callable<Integer> {
    private final Session session;

    @Mixin
    private RepositoryOptions repository = new RepositoryOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    record Report(boolean intact, @Json.Inline Verification verification) {}

    BackupVerify(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        Verification result;
        try (ObjectStore store = repository.openStore(session.terminal());
                ProgressBar bar = new ProgressBar(session.terminal())) {
            result = Verification.run(store, repository.passphrase(), bar::show);
        }
        if (output.isJson()) {
            session.terminal().json(new Report(result.isIntact(), result));
        } else {
            print(result, session.terminal());
        }
        return result.isIntact() ? ExitCode.OK : ExitCode.UNHEALTHY;
    }

    private static void print(Verification result, Terminal terminal) {
        result.problems().forEach(terminal::line);
        result.losses()
                .forEach(loss -> terminal.line("Lost: " + loss.topic() + "-" + loss.partition() + ", "
                        + BackupText.offsets(loss.startOffset(), loss.endOffset())));
        terminal.line("Checked " + BackupText.count(result.records(), "record") + " in "
                + BackupText.count(result.objects(), "object") + " (" + BackupText.size(result.bytes()) + ").");
        terminal.line(
                result.isIntact()
                        ? "The repository is intact."
                        : "Found " + BackupText.count(result.badObjects(), "missing or corrupt object")
                                + ". Recover from a copy, or back up to a new location. Check that no lifecycle rule deletes objects here.");
    }
}
