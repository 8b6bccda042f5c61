// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.install;

import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Home;
import io.tidemark.cli.terminal.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark cluster install}. */
@Command(
        name = "install",
        description =
                "Install a bundle of 'tidemark cluster init' on this host, as root, and start its services. A repeat keeps"
                        + " the data and your edits, and never restarts the node.",
        footer = {"", "Example:", "  /opt/tidemark-*/tidemark cluster install node1.example.net.zip"})
public final class ClusterInstall implements Callable<Integer> {
    private final Session session;
    private final Machine machine;

    @Parameters(paramLabel = "BUNDLE", description = "This host's zip file.")
    private Path bundle = Path.of("");

    @Option(
            names = "--replace",
            description = "Replace files that differ from the bundle's through an edit, and keep copies of them.")
    private boolean replaces;

    @Option(
            names = "--any-host",
            description = "Accept that the host's name does not resolve to its own address, as behind NAT.")
    private boolean isAnyHost;

    @Option(names = "--no-start", description = "Enable the services, but do not start them.")
    private boolean noStart;

    /** The command in a session. */
    public ClusterInstall(Session session) {
        this(session, new ThisMachine());
    }

    ClusterInstall(Session session, Machine machine) {
        this.session = session;
        this.machine = machine;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        new Installation(machine, Bundle.read(bundle), session.terminal())
                .run(Home.ofLauncher().directory(), new Installation.Choices(replaces, isAnyHost, !noStart));
        return ExitCode.OK;
    }
}
