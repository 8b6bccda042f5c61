// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli;

import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import picocli.CommandLine;

/** The result of a command that ran in this JVM against real nodes, which saves a JVM start per command. */
public record InProcess(int exitCode, String out, String err) {
    public static InProcess run(List<String> arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String[] words = arguments.toArray(String[]::new);
        Session session = new Session(new Terminal(out, err, false, false), new NetworkClients());
        int exitCode = TidemarkCommand.commandLine(session, words).execute(words);
        return new InProcess(exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    /** The tree of all commands. */
    public static CommandLine commands() {
        return TidemarkCommand.commandLine(new Session(Terminal.ofProcess(), new NetworkClients()));
    }
}
