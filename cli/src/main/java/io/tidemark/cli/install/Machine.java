// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.install;

import io.tidemark.cli.terminal.CommandException;
import java.io.IOException;
import java.nio.file.Path;

/** The host that a bundle is installed on. */
interface Machine {
    /** How a program ended. */
    record Ended(boolean isOk, String output) {}

    /** The file that has this absolute path on the host. */
    Path path(String absolute);

    /** Runs a program to its end. One that is missing has failed. */
    Ended run(String... command) throws IOException;

    /** Whether a name or address leads to this host. */
    boolean isNamed(String host) throws IOException;

    /** Whether a process accepts connections at an address. */
    boolean listens(String host, int port);

    /** Why the service with this HTTP endpoint is not ready; empty if it is. */
    String notReady(String address);

    /** Runs a program that must succeed. */
    default void require(String... command) throws IOException {
        Ended ended = run(command);
        if (!ended.isOk()) {
            throw CommandException.failed("the installation is incomplete, because '" + String.join(" ", command)
                    + "' failed: " + ended.output() + "; correct that, and repeat this command");
        }
    }
}
