// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.install;

import io.tidemark.cli.backup.RepositoryOptions;
import io.tidemark.cli.cert.Issuer;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Home;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Profile;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Table;
import io.tidemark.cli.terminal.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark cluster init}. */
@Command(
        name = "init",
        description =
                "Write an administrator's profile, and a bundle for each host of a cluster with TLS, logins, ACLs and an"
                        + " encrypted backup. Contacts no host. A repeat keeps all keys, and changes only what its options name.",
        footer = {
            "",
            "Examples:",
            "  tidemark cluster init prod --host node1=a,node2=b,node3=c --repo /mnt/backup",
            "  tidemark cluster init prod --add-host node4=a"
        })
public final class ClusterInit implements Callable<Integer> {
    private final Terminal terminal;
    private final Map<String, String> environment;

    @Parameters(paramLabel = "NAME", description = "The name of the profile, for --profile.")
    private String name = "";

    @Option(
            names = "--host",
            split = ",",
            paramLabel = "HOST=RACK",
            description =
                    "The hosts of a new cluster, each by the name that clients and nodes connect to, with its rack or zone.")
    private List<String> hosts = new ArrayList<>();

    @Option(
            names = "--add-host",
            split = ",",
            paramLabel = "HOST=RACK",
            description = "Further brokers of an existing cluster. The other hosts need no change or restart.")
    private List<String> addedHosts = new ArrayList<>();

    @Option(
            names = "--remove-host",
            split = ",",
            paramLabel = "HOST",
            description =
                    "Hosts that were mistyped or have left the cluster. A voter passes its node id to a host of --add-host, if there is one.")
    private List<String> removedHosts = new ArrayList<>();

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "A setting of every node; may be repeated. An empty value removes an earlier one.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Mixin
    private BackupChoice backup = new BackupChoice();

    @Mixin
    private Issuer issuer = new Issuer();

    @Mixin
    private OutputOptions output = new OutputOptions();

    record Node(int nodeId, String host, String rack, boolean voter, boolean backup, String bundle) {}

    record Result(String clusterId, String profile, String bootstrap, List<Node> nodes) {}

    /** The command in a session. The environment has the place of the profiles, and the store's credentials. */
    public ClusterInit(Session session, Map<String, String> environment) {
        this.terminal = session.terminal();
        this.environment = environment;
    }

    @Override
    public Integer call() throws IOException {
        ProfileFiles files = new ProfileFiles(Profile.named(name, environment), issuer, terminal);
        try {
            Optional<ClusterPlan> before = files.plan();
            ClusterPlan plan = withSettings(before.isPresent() ? changed(before.get(), files) : created());
            plan.requireBackupHost();
            List<String> warnings = plan.hosts().stream()
                    .flatMap(host -> new HostFiles(plan, host).check().stream())
                    .distinct()
                    .toList();
            if (before.isPresent()) {
                files.update(before.get(), plan, Home.ofLauncher());
            } else {
                files.create(plan, Home.ofLauncher());
            }
            print(plan, files, before.isEmpty());
            warnings.forEach(terminal::warn);
            warnOfRisks(plan, before.orElse(plan));
            warnOfRemovals(plan, before.orElse(plan));
        } catch (IllegalArgumentException invalid) {
            throw CommandException.usage(String.valueOf(invalid.getMessage()));
        }
        terminal.news(
                "Keep the profile away from the site, and make a copy of it: "
                        + files.profile().directory()
                        + " has the keys of the CAs and the backup's passphrase. Without that passphrase, the backup is lost with the site.");
        return ExitCode.OK;
    }

    private ClusterPlan created() {
        if (hosts.isEmpty() || !addedHosts.isEmpty() || !removedHosts.isEmpty()) {
            throw CommandException.usage("there is no profile " + name + ": check the name, or create a cluster with"
                    + " --host HOST=RACK,... and --repo, and without --add-host or --remove-host");
        }
        List<Host> wanted = hosts.stream().map(Host::parse).toList();
        return ClusterPlan.create(wanted, backup.create(wanted.get(0), environment));
    }

    private ClusterPlan changed(ClusterPlan before, ProfileFiles files) {
        for (Host host : hosts.stream().map(Host::parse).toList()) {
            if (!before.has(host)) {
                throw CommandException.usage("the profile " + name + " belongs to a cluster without " + host.name()
                        + ": add that host with --add-host, or choose another name for another cluster");
            }
        }
        List<Host> added = addedHosts.stream().map(Host::parse).toList();
        ClusterPlan rest = before.without(
                removedHosts.stream()
                        .map(host -> host.strip().toLowerCase(Locale.ROOT))
                        .distinct()
                        .toList(),
                added);
        List<Host> all = rest.hostsWith(
                added, id -> Files.exists(files.admin().certificates().node(id)));
        return new ClusterPlan(rest.clusterId(), all, backup.applyTo(rest.backup(), environment), rest.settings());
    }

    private ClusterPlan withSettings(ClusterPlan plan) {
        Map<String, String> all = new TreeMap<>(plan.settings());
        settings.forEach((key, value) -> all.put(key.strip(), value.strip()));
        all.values().removeIf(String::isEmpty);
        return new ClusterPlan(plan.clusterId(), plan.hosts(), plan.backup(), all);
    }

    private void warnOfRisks(ClusterPlan plan, ClusterPlan before) {
        if (plan.voters().size() == 1) {
            terminal.warn(
                    "with one voter, the cluster does not survive the loss of a host; start with three hosts for that");
        } else if (plan.voters().size() == 2) {
            terminal.warn(
                    "with two voters, the cluster does not survive the loss of either; add a third with --add-host");
        } else if (plan.voters().stream().map(Host::rack).distinct().count()
                < plan.voters().size()) {
            terminal.warn(
                    "the voters are in fewer than three racks, so the cluster does not survive the loss of every rack");
        }
        if (!plan.backup().host().equals(before.backup().host())
                && plan.isHost(before.backup().host())) {
            terminal.warn("the backup moves: install the bundle of "
                    + before.backup().host() + " first, which stops it there, and then that of "
                    + plan.backup().host());
        }
    }

    private void warnOfRemovals(ClusterPlan plan, ClusterPlan before) {
        for (Host host : before.hosts()) {
            Optional<Host> successor = plan.hosts().stream()
                    .filter(each -> each.nodeId() == host.nodeId())
                    .findFirst();
            if (successor.filter(each -> each.name().equals(host.name())).isEmpty()) {
                terminal.warn("only the profile has changed: if " + host.name() + " was installed, "
                        + (successor.isPresent()
                                ? ""
                                : "remove node " + host.nodeId() + " as docs/operations/brokers.md describes, ")
                        + "stop its services and delete its keys in " + HostFiles.ETC);
            }
        }
        if (!plan.voters().equals(before.voters())) {
            terminal.warn(
                    "the voters have changed: install the new bundle on every host, and restart one node at a time");
        }
        plan.voters().stream()
                .filter(voter -> before.hosts().stream().noneMatch(host -> host.nodeId() == voter.nodeId()))
                .forEach(
                        voter -> terminal.warn(voter.name() + " joins a running quorum only when you add it: install it"
                                + " first, and run 'tidemark quorum add " + voter.name() + ":" + HostFiles.CLIENT_PORT
                                + " --profile " + name + "' before those restarts"));
    }

    private void print(ClusterPlan plan, ProfileFiles files, boolean isNew) {
        List<Node> nodes = plan.hosts().stream()
                .map(host -> new Node(
                        host.nodeId(),
                        host.name(),
                        host.rack(),
                        host.isVoter(),
                        new HostFiles(plan, host).runsBackup(),
                        files.bundle(host).toString()))
                .toList();
        if (output.isJson()) {
            terminal.json(
                    new Result(plan.clusterId(), files.profile().directory().toString(), plan.bootstrap(), nodes));
            return;
        }
        terminal.line(
                (isNew ? "Created" : "Updated") + " the profile " + name + " of cluster " + plan.clusterId() + ".");
        Table table = new Table("NODE", "HOST", "RACK", "RUNS", "BUNDLE");
        for (Node node : nodes) {
            String runs = "broker" + (node.voter() ? ",voter" : "") + (node.backup() ? ",backup" : "");
            table.row(node.nodeId(), node.host(), node.rack(), runs, node.bundle());
        }
        table.print(terminal);
        Stream.of(
                        "The backup will go to "
                                + RepositoryOptions.withoutOptions(plan.backup().repository())
                                + ". A weekly drill restores it, and a daily prune keeps "
                                + plan.backup().keep() + ".",
                        "A bundle contains keys. Copy it only to its own host, and run there, as root:",
                        "  /opt/tidemark-VERSION/tidemark cluster install HOST.zip",
                        "Then, as the super user 'admin':",
                        "  tidemark topic create TOPIC --profile " + name,
                        "  tidemark doctor --profile " + name,
                        "  kafka-topics.sh --bootstrap-server " + plan.bootstrap() + " --command-config "
                                + files.admin().kafka(),
                        "  kcat -F " + files.admin().kcat())
                .forEach(terminal::line);
    }
}
