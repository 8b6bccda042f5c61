// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.install;

import io.tidemark.cli.cluster.NodeSettings;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.disk.PrivatePaths;
import io.tidemark.engine.broker.ConfigException;
import io.tidemark.engine.broker.DataFileSystem;
import io.tidemark.engine.broker.NodeConfig;
import io.tidemark.metadata.ratis.DirectoryFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Installs a bundle on a host. Every check precedes the first change, and a repeat completes an interrupted installation. */
final class Installation {
    static final String USER = "tidemark";
    static final String OWNER = USER + ":";
    private static final String LINK = "/opt/tidemark";

    private final Machine machine;
    private final Terminal terminal;
    private final Bundle bundle;
    private final InstalledFiles files;
    private final NodeConfig config;
    private final Path data;

    /**
     * What the command line allows.
     *
     * @param replaces edited files may be replaced
     * @param isAnyHost the host's name need not lead to this machine
     * @param starts the services are started
     */
    record Choices(boolean replaces, boolean isAnyHost, boolean starts) {}

    Installation(Machine machine, Bundle bundle, Terminal terminal) throws IOException {
        if (!machine.run("id", "-u").output().equals("0")) {
            throw CommandException.failed("the installation creates a user and services: run it as root");
        }
        this.machine = machine;
        this.terminal = terminal;
        this.bundle = bundle;
        files = new InstalledFiles(machine, bundle);
        try {
            config = files.keeps(HostFiles.CONFIG)
                    ? NodeConfig.load(machine.path(HostFiles.CONFIG), Map.of(), Map.of())
                    : NodeConfig.load(null, Map.of(), NodeSettings.parse(bundle.text(HostFiles.CONFIG)));
        } catch (ConfigException invalid) {
            throw CommandException.usage("the node would refuse its settings: " + invalid.getMessage());
        }
        data = machine.path(config.dataDirectory().toString());
    }

    /** @param home the unpacked archive that this process runs from */
    void run(Path home, Choices choices) throws IOException, InterruptedException {
        String node = "node " + config.nodeId() + " of cluster " + config.clusterId();
        Services services = new Services(machine, terminal);
        checkHost(node, choices.isAnyHost());
        checkHome(home);
        checkRepository();
        if (!choices.replaces()) {
            files.requireNoConflict();
        }
        if (files.node().isEmpty() && choices.starts()) {
            services.requireFreePorts(config);
        }
        prepareData();
        if (Files.notExists(machine.path(LINK), LinkOption.NOFOLLOW_LINKS)) {
            Files.createSymbolicLink(machine.path(LINK), home.toRealPath());
        }
        prepareRepository();
        services.remove(files.obsolete());
        files.apply(node, terminal);
        services.nameJava(Path.of(System.getProperty("java.home")));
        terminal.line("Installed " + node + ".");
        services.enable(bundle.hasBackup(), choices.starts(), files.written(), config);
    }

    private void checkHost(String node, boolean isAnyHost) throws IOException {
        if (!files.node().isEmpty() && !files.node().equals(node)) {
            throw CommandException.failed("this host has " + files.node() + ", but the bundle is for " + node
                    + ": use this host's bundle, or stop its services and move " + HostFiles.ETC
                    + " and its data away");
        }
        String name = config.advertisedListener().host();
        if (files.node().isEmpty() && !isAnyHost && !machine.isNamed(name)) {
            throw CommandException.failed("the bundle is for " + name + ", which does not resolve to an address of this"
                    + " host: use this host's bundle, correct the DNS, or add --any-host behind NAT");
        }
        if (DirectoryFormat.isFormatted(data)) {
            DirectoryFormat.open(data, config.clusterId(), config.nodeId());
        } else if (!files.node().isEmpty()) {
            throw CommandException.failed(config.dataDirectory() + " lacks the data of " + node + ": mount its volume."
                    + " For a new disk, give the directory to the user " + USER + ", and run 'tidemark format --config "
                    + HostFiles.CONFIG + "' as that user");
        }
    }

    private void checkHome(Path home) throws IOException {
        Path link = machine.path(LINK);
        if (Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
            if (Files.notExists(link) || !Files.isSameFile(link, home)) {
                throw CommandException.failed(LINK + " is another installation than " + home + ": run " + LINK
                        + "/tidemark, or change the version as docs/operations/upgrades.md describes");
            }
        } else if (Files.notExists(machine.path("/opt"))
                || !home.toRealPath().startsWith(machine.path("/opt").toRealPath())) {
            throw CommandException.failed("the services cannot run from " + home
                    + ": unpack the archive with 'tar -xzf ARCHIVE -C /opt', and run this command from there");
        }
    }

    private boolean hasRepositoryDirectory() {
        return bundle.repository().startsWith("/");
    }

    private void checkRepository() {
        if (!hasRepositoryDirectory()) {
            return;
        }
        Path repository = machine.path(bundle.repository());
        if (!Files.isDirectory(
                Files.exists(repository) ? repository : Objects.requireNonNull(repository.getParent()))) {
            throw CommandException.failed("neither the repository " + bundle.repository()
                    + " nor its parent is a directory: mount its volume first");
        }
    }

    /** Formats first, because that refuses a directory with other files. */
    private void prepareData() throws IOException {
        if (!DirectoryFormat.isFormatted(data)) {
            DataFileSystem.requireSupported(config);
            DirectoryFormat.format(data, config.clusterId(), config.nodeId());
            terminal.line("Formatted " + config.dataDirectory());
        }
        if (!machine.run("id", "-u", USER).isOk()) {
            machine.require("useradd", "--system", "--home-dir", HostFiles.DATA, "--shell", "/usr/sbin/nologin", USER);
        }
        if (files.node().isEmpty()) {
            machine.require("chown", OWNER, config.dataDirectory().toString());
            for (Path file : entries(data).stream().filter(Files::isRegularFile).toList()) {
                machine.require("chown", "-h", OWNER, config.dataDirectory() + "/" + file.getFileName());
            }
        }
    }

    /** A directory with other files keeps its owner. */
    private void prepareRepository() throws IOException {
        if (!hasRepositoryDirectory()) {
            return;
        }
        Path repository = machine.path(bundle.repository());
        if (!isWritable() && (Files.notExists(repository) || entries(repository).isEmpty())) {
            PrivatePaths.createDirectory(repository);
            machine.require("chown", OWNER, bundle.repository());
        }
        if (!isWritable()) {
            throw CommandException.failed("the installation is incomplete, because the user " + USER
                    + " cannot write to " + bundle.repository()
                    + ": give it access to that directory and its parents, and repeat this command");
        }
        if (Files.getAttribute(repository, "unix:dev").equals(Files.getAttribute(data, "unix:dev"))) {
            terminal.warn("the repository " + bundle.repository() + " is on the same file system as the node's data,"
                    + " so it is lost with this host; mount a volume of another site there");
        }
    }

    private boolean isWritable() throws IOException {
        return machine.run("runuser", "-u", USER, "--", "test", "-w", bundle.repository())
                .isOk();
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> !entry.endsWith("lost+found")).toList();
        }
    }
}
