// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.store.StoreException;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.TidemarkException;
import io.tidemark.repair.RepairException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/** Turns an exception into an error message and an exit code. */
final class Failures {
    private Failures() {}

    static int report(Session session, Exception failure) {
        int exitCode = failure instanceof CommandException command ? command.exitCode() : ExitCode.ERROR;
        if (exitCode == ExitCode.USAGE) {
            // An invalid configuration has one line per problem.
            line(failure).lines().forEach(session.terminal()::error);
        } else {
            session.terminal().error(line(failure));
        }
        if (System.getenv("TIDEMARK_DEBUG") != null) {
            failure.printStackTrace(session.terminal().err());
        }
        return exitCode;
    }

    static String line(Throwable failure) {
        if (failure instanceof CommandException
                || failure instanceof TidemarkException
                || failure instanceof BackupException
                || failure instanceof RepairException
                || failure instanceof StoreException) {
            return String.valueOf(failure.getMessage());
        }
        if (failure instanceof UncheckedIOException unchecked && unchecked.getCause() != null) {
            return line(unchecked.getCause());
        }
        if (failure instanceof NoSuchFileException missing) {
            return "no such file: " + missing.getFile();
        }
        if (failure instanceof AccessDeniedException denied) {
            return "permission denied: " + denied.getFile();
        }
        if (failure instanceof FileSystemException file && file.getReason() == null) {
            return file.getClass().getSimpleName() + ": " + file.getFile();
        }
        if (failure instanceof IOException) {
            return String.valueOf(failure.getMessage());
        }
        return "internal error: " + failure + " (set TIDEMARK_DEBUG=1 for a stack trace)";
    }
}
