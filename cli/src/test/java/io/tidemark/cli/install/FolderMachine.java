// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.install;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A host whose files are in a folder, and whose services only change state. */
final class FolderMachine implements Machine {
    final List<String> commands = new ArrayList<>();
    final Set<String> active = new HashSet<>();
    String name = "one";
    String userId = "0";
    String crashing = "";
    boolean exiting;
    String backupProblem = "";
    boolean hasOtherServer;
    boolean hasPeers = true;

    private final Path root;

    FolderMachine(Path root) {
        this.root = root;
    }

    @Override
    public Path path(String absolute) {
        return root.resolve(absolute.substring(1));
    }

    @Override
    public Ended run(String... command) {
        String line = String.join(" ", command);
        String last = command[command.length - 1];
        commands.add(line);
        if (line.matches("systemctl (re)?start .*") && !last.equals(crashing)) {
            active.add(last);
        } else if (line.startsWith("systemctl stop ")) {
            active.remove(last);
        }
        boolean isOk =
                switch (command[0]) {
                    case "runuser" -> commands.contains("chown tidemark: " + last);
                    case "systemctl" -> !command[1].equals("is-active") || active.contains(last);
                    default -> true;
                };
        return new Ended(isOk, line.equals("id -u") ? userId : "");
    }

    @Override
    public boolean isNamed(String host) {
        return host.equals(name);
    }

    @Override
    public boolean listens(String host, int port) {
        return host.matches("two|three") ? hasPeers : hasOtherServer || !active.isEmpty();
    }

    /** A backup that is {@link #exiting} has listened. */
    @Override
    public String notReady(String address) {
        if (exiting) {
            active.remove("tidemark-backup.service");
        }
        return backupProblem;
    }
}
