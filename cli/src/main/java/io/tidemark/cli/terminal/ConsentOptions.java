// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import picocli.CommandLine.Option;

/** Asks before records can be lost: nothing is done without {@code --yes}, and {@code --dry-run} only says what would be. */
public final class ConsentOptions {
    @Option(names = "--yes", description = "Confirm a destructive change.")
    private boolean yes;

    @Option(names = "--dry-run", description = "Show what would be done without changing anything.")
    private boolean dryRun;

    /** Whether {@code --yes} was given without {@code --dry-run}. */
    public boolean isConfirmed() {
        return yes && !dryRun;
    }

    /**
     * Whether to proceed. A dry run prints the plan instead.
     *
     * @param plan what is about to be done, as "delete the records of orders below offset 10"
     * @throws CommandException if neither {@code --yes} nor {@code --dry-run} was given
     */
    public boolean isGiven(Terminal terminal, String plan) {
        if (dryRun) {
            terminal.news("would " + plan);
            return false;
        }
        if (!yes) {
            throw CommandException.usage("this would " + plan + "; nothing was changed: pass --yes to confirm");
        }
        return true;
    }

    /** Whether {@code --dry-run} was given. */
    public boolean isDryRun() {
        return dryRun;
    }
}
