// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli;

import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;

/** Where the process starts. */
public final class Main {
    private Main() {}

    /** Runs a command and ends the process with its exit code. */
    public static void main(String[] words) {
        ProcessDefaults.apply();
        Session session = new Session(Terminal.ofProcess(), new NetworkClients());
        System.exit(run(session, System.getProperty("sun.jnu.encoding", "UTF-8"), words));
    }

    static int run(Session session, String argumentEncoding, String... words) {
        for (String word : words) {
            // The JVM has already replaced the bytes that it could not decode.
            if (word.indexOf('\uFFFD') >= 0 && !argumentEncoding.equals("UTF-8")) {
                session.terminal()
                        .error("an argument has characters that the locale (" + argumentEncoding
                                + ") cannot represent; run with LC_ALL=C.UTF-8");
                return ExitCode.USAGE;
            }
        }
        try {
            return TidemarkCommand.commandLine(session, words).execute(words);
        } catch (UnsatisfiedLinkError unloadable) {
            session.terminal()
                    .error(
                            "cannot load a native library from " + System.getProperty("java.io.tmpdir") + " ("
                                    + String.valueOf(unloadable.getMessage())
                                            .lines()
                                            .findFirst()
                                            .orElse("")
                                    + "); set TIDEMARK_JVM_OPTIONS=-Djava.io.tmpdir=DIR to a writable directory that is not mounted noexec");
            return ExitCode.ERROR;
        }
    }
}
