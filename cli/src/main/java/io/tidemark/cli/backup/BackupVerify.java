// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.backup.repository.Verification;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Json;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "verify",
        description =
                "Read and check every byte of a repository. Needs no cluster. Exits with 3 if an object is missing or corrupt.",
        footer = {"", "Example:", "  tidemark backup verify --repo /mnt/backup"})
final class BackupVerify implements Callable<Integer> {
    private final Session session;

    @Mixin
    private RepositoryOptions repository = new RepositoryOptions();

    @Option(
            names = "--sample",
            paramLabel = "PERCENT",
            description =
                    "Read a random share of the packs, such as 5%%, and check only the size of the others. Default: 100%%.")
    private String sample = "100%";

    @Mixin
    private AsOfOption asOf = new AsOfOption();

    @Mixin
    private OutputOptions output = new OutputOptions();

    record Report(boolean intact, @Json.Inline Verification verification) {}

    BackupVerify(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if (!sample.matches("100%|\\d{1,2}(\\.\\d{1,6})?%")) {
            throw CommandException.usage(
                    "--sample must be a percentage from 0% to 100%, such as 5%, not \"" + sample + "\"");
        }
        double share = Double.parseDouble(sample.replace("%", "")) / 100;
        Verification result;
        try (ObjectStore store = asOf.apply(repository.openStore(session.terminal()));
                ProgressBar bar = new ProgressBar(session.terminal())) {
            result = Verification.sample(store, repository.passphrase(), share, bar::show);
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
        if (result.unreadPacks() > 0) {
            terminal.line("Not read: " + BackupText.count(result.unreadPacks(), "pack")
                    + " outside the sample. They exist and have the right size.");
        }
        terminal.line(
                result.isIntact()
                        ? (result.unreadPacks() > 0 ? "The sample is intact." : "The repository is intact.")
                        : "Found " + BackupText.count(result.badObjects(), "missing or corrupt object")
                                + ". Recover from a copy, or run 'tidemark backup repair'. Check that no lifecycle rule deletes objects here.");
    }
}
