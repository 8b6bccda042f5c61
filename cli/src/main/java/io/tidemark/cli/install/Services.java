// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.install;

import io.tidemark.cli.backup.BackupReadiness;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.engine.broker.NodeConfig;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.pki.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Enables and starts a host's units. It never restarts a node, because only the cluster knows when that is safe. */
record Services(Machine machine, Terminal terminal) {
    private static final String NODE = "tidemark.service";
    private static final String BACKUP = "tidemark-backup.service";
    private static final List<String> TIMERS = List.of("tidemark-prune.timer", "tidemark-restore-drill.timer");
    private static final String LOOPBACK = "127.0.0.1";

    /** As in the backup's unit. */
    private static final String BACKUP_METRICS = LOOPBACK + ":9400";

    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final long POLL_MS = 250;

    /** False in a chroot, and while an image is built. */
    private boolean isBooted() {
        return Files.isDirectory(machine.path("/run/systemd/system"));
    }

    private boolean hasSystemd() throws IOException {
        return isBooted() || machine.run("systemctl", "--version").isOk();
    }

    private boolean isActive(String unit) throws IOException {
        return isBooted() && machine.run("systemctl", "is-active", unit).isOk();
    }

    void requireFreePorts(NodeConfig config) throws IOException {
        if (!isBooted() || isActive(NODE)) {
            return;
        }
        Endpoint metrics = config.metricsListener();
        for (int port :
                List.of(config.listener().port(), HostFiles.QUORUM_PORT, metrics == null ? 0 : metrics.port())) {
            if (port > 0 && machine.listens(LOOPBACK, port)) {
                throw CommandException.failed("another program listens on port " + port
                        + ", which the node needs: stop it, or add --no-start and change " + HostFiles.CONFIG);
            }
        }
    }

    /** Ends the units among these files. */
    void remove(List<String> paths) throws IOException {
        for (String unit : Stream.concat(TIMERS.stream(), Stream.of(BACKUP)).toList()) {
            if (paths.contains(HostFiles.UNITS + unit)) {
                if (isBooted()) {
                    machine.require("systemctl", "stop", unit);
                }
                if (hasSystemd()) {
                    machine.require("systemctl", "disable", unit);
                }
            }
        }
    }

    /** A service has only the system's path. The second directory applies to every unit whose name begins with it. */
    void nameJava(Path javaHome) throws IOException {
        Path system = machine.path("/usr/bin/java");
        if (Files.exists(system) && Files.isSameFile(system, javaHome.resolve("bin/java"))) {
            return;
        }
        for (String units : List.of("tidemark.service.d", "tidemark-.service.d")) {
            String path = HostFiles.UNITS + units + "/java.conf";
            if (Files.notExists(machine.path(path))) {
                InstalledFiles.createOpenDirectories(machine.path(HostFiles.UNITS + units));
                PrivateFiles.writePublic(machine.path(path), "[Service]\nEnvironment=\"JAVA_HOME=" + javaHome + "\"\n");
                terminal.line("Wrote " + path);
            }
        }
    }

    /** The archive, its class archives, the links and the owners were written without an fsync, but the next boot needs them. */
    private void sync(NodeConfig config) throws IOException {
        String data = config.dataDirectory().toString();
        machine.require("sync", "-f", "/opt/tidemark/", "/opt", HostFiles.ETC, HostFiles.UNITS, data);
    }

    /** @param written the files that this installation has changed */
    void enable(boolean hasBackup, boolean starts, List<String> written, NodeConfig config)
            throws IOException, InterruptedException {
        List<String> units = hasBackup
                ? Stream.concat(Stream.of(NODE, BACKUP), TIMERS.stream()).toList()
                : List.of(NODE);
        if (!hasSystemd()) {
            sync(config);
            terminal.warn(
                    "nothing was started, because this host lacks systemd; run the ExecStart lines of the units in "
                            + HostFiles.UNITS + " under your own supervisor");
            return;
        }
        if (isBooted()) {
            machine.require("systemctl", "daemon-reload");
        }
        for (String unit : units) {
            machine.require("systemctl", "enable", unit);
        }
        sync(config);
        if (isActive(NODE) && (written.contains(HostFiles.CONFIG) || written.contains(HostFiles.UNITS + NODE))) {
            terminal.warn("the node still runs with its old settings; run 'tidemark broker can-stop " + config.nodeId()
                    + "', and then 'systemctl restart tidemark', on one host at a time");
        }
        if (!starts || !isBooted()) {
            terminal.warn("nothing was started" + (starts ? ", because systemd is not running" : "")
                    + "; boot the host, or run 'systemctl start " + String.join(" ", units) + "'");
            return;
        }
        for (String unit : units) {
            boolean isOutdated = unit.equals(BACKUP)
                    && (written.stream().anyMatch(path -> path.contains("backup"))
                            || !backupProblem().isEmpty());
            machine.require("systemctl", isOutdated ? "restart" : "start", unit);
        }
        Endpoint metrics = config.metricsListener();
        Endpoint address = metrics == null ? config.listener() : metrics;
        await(NODE, () -> machine.listens(address.host(), address.port()) ? "" : "does not listen on " + address);
        if (!hasBackup || awaitBackup(config)) {
            terminal.line("Running: " + String.join(", ", units) + ".");
        } else {
            terminal.line("Running: " + NODE + ".");
            terminal.line("The backup can read its location, but has not begun: it waits for the other voters.");
        }
        terminal.line(
                "A new cluster forms once all its voters run. Check it and its backup with 'tidemark doctor --profile NAME'.");
    }

    private String backupProblem() {
        return machine.notReady(BACKUP_METRICS);
    }

    /** Returns whether the backup has committed. That is awaited only if the cluster can form. */
    private boolean awaitBackup(NodeConfig config) throws IOException, InterruptedException {
        boolean canForm = config.voters().stream()
                .filter(voter -> voter.nodeId() != config.nodeId())
                .allMatch(voter ->
                        machine.listens(voter.grpc().host(), voter.grpc().port()));
        await(BACKUP, () -> {
            String problem = backupProblem();
            if (problem.endsWith(BackupReadiness.UNUSABLE)) {
                throw failure(BACKUP, "cannot use its repository");
            }
            return !canForm && problem.endsWith(BackupReadiness.UNCOMMITTED) ? "" : problem;
        });
        return backupProblem().isEmpty();
    }

    /** Waits until there is no problem. A unit is active as soon as its process exists, so that alone shows nothing. */
    private void await(String unit, Supplier<String> problems) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            String problem = problems.get();
            if (!isActive(unit)) {
                throw failure(unit, "has stopped");
            }
            if (problem.isEmpty()) {
                return;
            }
            if (System.nanoTime() - startNanos > START_LIMIT.toNanos()) {
                throw failure(unit, problem);
            }
            Thread.sleep(POLL_MS);
        }
    }

    private static CommandException failure(String unit, String problem) {
        return CommandException.failed(unit + " " + problem + ": read 'journalctl -u " + unit
                + "', correct the cause, and repeat this command");
    }
}
