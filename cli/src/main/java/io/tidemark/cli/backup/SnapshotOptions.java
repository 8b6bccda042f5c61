// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Terminal;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The repository of a command that only reads it. */
public final class SnapshotOptions {
    @Mixin
    private RepositoryOptions repository = new RepositoryOptions();

    @Option(
            names = "--at-commit",
            paramLabel = "N",
            description = "Ignore later commits, to read a repository that has lost one.")
    private long lastCommit = Long.MAX_VALUE;

    @Mixin
    private AsOfOption asOf = new AsOfOption();

    /** Opens the store, and warns while it keeps failing. The caller closes it. */
    public ObjectStore openStore(Terminal terminal) {
        return asOf.apply(repository.openStore(terminal));
    }

    /** Whether the options select the repository as it is now. */
    public boolean isCurrent() {
        return lastCommit == Long.MAX_VALUE && !asOf.isGiven();
    }

    /** Opens the repository in that store. */
    public Repository open(ObjectStore store) {
        if (lastCommit < 1) {
            throw CommandException.usage("--at-commit must be 1 or more");
        }
        return Repository.open(store, repository.passphrase(), lastCommit);
    }
}
