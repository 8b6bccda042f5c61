// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.client.security.SecretFile;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where a new password comes from. It is never an argument, since other users can list those. */
final class PasswordInput {
    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description = "A file with the password on one line, or - for standard input. Default: prompt for it.")
    private @Nullable Path file;

    /** Declared so that the parser's error for an unknown option does not print the password. */
    @Option(names = "--password", hidden = true, arity = "0..1", description = "Not supported.")
    private @Nullable String argument;

    String read() {
        if (argument != null && !argument.isEmpty()) {
            throw CommandException.usage(
                    "a password must not be an argument, which other users can list; use --password-file");
        }
        try {
            return file == null
                    ? prompt()
                    : SecretFile.read(file.toString().equals("-") ? Path.of("/dev/stdin") : file);
        } catch (IOException e) {
            throw CommandException.usage(String.valueOf(e.getMessage()));
        }
    }

    @SuppressWarnings("SystemConsoleNull") // Java 17 has no Console.isTerminal.
    private static String prompt() {
        Console console = System.console();
        if (console == null) {
            throw CommandException.usage("there is no terminal to ask for the password; pass --password-file");
        }
        char[] typed = console.readPassword("Password: ");
        if (typed == null || !Arrays.equals(typed, console.readPassword("Repeat it: "))) {
            throw CommandException.usage("the passwords differ; nothing was changed");
        }
        String password = new String(typed);
        if (password.isEmpty() || !password.equals(password.strip())) {
            throw CommandException.usage("a password must not be empty, or begin or end with white space");
        }
        return password;
    }
}
