// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.install;

import io.tidemark.cli.backup.RepositoryOptions;
import io.tidemark.cli.cluster.NodeSettings;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Home;
import io.tidemark.cli.terminal.PropertiesText;
import io.tidemark.engine.broker.ConfigException;
import io.tidemark.engine.broker.NodeConfig;
import io.tidemark.engine.broker.NodeLayout;
import io.tidemark.pki.CertificateDirectory;
import io.tidemark.text.TextFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The files that a plan puts on one of its hosts. */
record HostFiles(ClusterPlan plan, Host host) {
    static final int CLIENT_PORT = 9092;
    static final int QUORUM_PORT = 9093;
    static final String ETC = "/etc/tidemark/";
    static final String CONFIG = ETC + "node.properties";
    static final String BACKUP_ENVIRONMENT = ETC + "backup.env";
    static final String UNITS = "/etc/systemd/system/";
    static final String DATA = "/var/lib/tidemark";

    /**
     * A super user, because no ACL can be stored before the cluster runs. Its host gains no right by that: the same account reads
     * the node's key, which is exempt from ACLs too.
     */
    static final String BACKUP_USER = "tidemark-backup";

    private static final String BACKUP_CLIENT = ETC + "backup.properties";
    private static final CertificateDirectory CERTIFICATES = new CertificateDirectory(Path.of(ETC, "certs"));
    private static final List<String> BACKUP_UNITS = List.of(
            "tidemark-backup.service",
            "timers/tidemark-prune.service",
            "timers/tidemark-prune.timer",
            "timers/tidemark-restore-drill.service",
            "timers/tidemark-restore-drill.timer");

    /** Fails unless the node would accept its settings, and returns its warnings about them. */
    List<String> check() {
        for (String name : plan.settings().keySet()) {
            if (NodeSettings.isOfLayout(name) || fixedSettings().containsKey(name)) {
                throw CommandException.usage("--set cannot change " + name + ", which the cluster's layout or its"
                        + " security depends on: omit it, and edit " + CONFIG + " on each host if you must");
            }
        }
        try {
            NodeConfig config = NodeConfig.load(null, Map.of(), settings());
            config.checkExposure();
            return config.warnings();
        } catch (ConfigException invalid) {
            throw CommandException.usage(String.valueOf(invalid.getMessage()));
        }
    }

    private Map<String, String> settings() {
        Map<String, String> settings = new TreeMap<>(Map.of(
                "auto.create.topics.enable", "true",
                "balancer.mode", "balance",
                "metrics.replica.limit", "2000",
                "quorum.auto.replace", "true"));
        if (plan.voters().size() > 1) {
            // A Kafka client must not create a topic while only some of the brokers have registered.
            settings.put("default.replication.factor", "3");
        }
        settings.putAll(plan.settings());
        settings.putAll(fixedSettings());
        return settings;
    }

    private Map<String, String> fixedSettings() {
        var voters = plan.voters().stream()
                .map(voter -> NodeLayout.voter(voter.nodeId(), voter.name(), QUORUM_PORT, CLIENT_PORT))
                .toList();
        Map<String, String> settings = new NodeLayout(host.nodeId(), "0.0.0.0:" + CLIENT_PORT, Path.of(DATA), voters)
                .clusterId(plan.clusterId())
                .metricsListener("127.0.0.1:9094")
                .settings();
        settings.put("advertised.listeners", host.name() + ":" + CLIENT_PORT);
        settings.put("broker.rack", host.rack());
        if (host.isVoter()) {
            settings.put("controller.listener", "0.0.0.0:" + QUORUM_PORT);
        }
        settings.putAll(CERTIFICATES.nodeSettings(host.nodeId()));
        settings.merge("super.users", ";User:" + BACKUP_USER, String::concat);
        return settings;
    }

    /** Only the backup's host gets the passphrase and the store's credentials, and none gets the key of a CA. */
    Bundle bundle(CertificateDirectory issued, String passphrase, Home home) throws IOException {
        SortedMap<String, String> files = new TreeMap<>();
        files.put(
                CONFIG,
                "# Written by `tidemark cluster init`. Changes take effect when the node restarts.\n"
                        + PropertiesText.of(settings()));
        copy(issued.nodeCa(), CERTIFICATES.nodeCa(), files);
        copy(issued.clientCa(), CERTIFICATES.clientCa(), files);
        copy(issued.node(host.nodeId()), CERTIFICATES.node(host.nodeId()), files);
        copyUnit(home, "tidemark.service", files);
        if (!runsBackup()) {
            return new Bundle("", files);
        }
        copy(issued.user(BACKUP_USER), CERTIFICATES.user(BACKUP_USER), files);
        files.put(BACKUP_CLIENT, PropertiesText.of(CERTIFICATES.clientSettings(BACKUP_USER)));
        files.put(BACKUP_ENVIRONMENT, backupEnvironment(passphrase));
        plan.backup().variables().forEach((name, content) -> {
            if (StoreVariables.isKeyFile(name)) {
                files.put(keyFile(name), content);
            }
        });
        for (String unit : BACKUP_UNITS) {
            copyUnit(home, unit, files);
        }
        return new Bundle(plan.backup().repository(), files);
    }

    boolean runsBackup() {
        return host.name().equals(plan.backup().host());
    }

    private static String keyFile(String variable) {
        return ETC + "backup-" + variable + ".key";
    }

    private String backupEnvironment(String passphrase) {
        Map<String, String> variables = new TreeMap<>(plan.backup().variables());
        variables.replaceAll((name, value) -> StoreVariables.isKeyFile(name) ? keyFile(name) : value);
        variables.putAll(Map.of(
                "REPOSITORY",
                plan.backup().repository(),
                "BOOTSTRAP_SERVERS",
                plan.bootstrap(),
                "KEEP",
                plan.backup().keep(),
                "DRILL_ARGUMENTS",
                "",
                "PRUNE_ARGUMENTS",
                "",
                "TIDEMARK_CLIENT_CONFIG",
                BACKUP_CLIENT));
        variables.put(RepositoryOptions.PASSPHRASE_VARIABLE, passphrase);
        StringBuilder text = new StringBuilder("# Written by `tidemark cluster init`, for the backup and its jobs.\n");
        // Within double quotes, systemd and the shell undo the same four escapes.
        variables.forEach((name, value) -> text.append(name)
                .append("=\"")
                .append(value.replaceAll("[\"\\\\`$]", "\\\\$0"))
                .append("\"\n"));
        return text.toString();
    }

    private static void copyUnit(Home home, String name, Map<String, String> files) throws IOException {
        Path unit = home.file("packaging", name);
        copy(unit, Path.of(UNITS + unit.getFileName()), files);
    }

    private static void copy(Path from, Path to, Map<String, String> files) throws IOException {
        files.put(to.toString(), TextFiles.read(from));
    }
}
