// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Printable;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Units;
import io.tidemark.client.admin.MirrorAdmin;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorSpec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "create",
        description =
                "Start copying from a source cluster, with the same offsets. Mirror topics are readable and reject writes.",
        footer = {
            "",
            "Examples:",
            "  tidemark mirror create dr --source east-1:9092,east-2:9092",
            "  tidemark mirror create east --source east-1:9092 --prefix east.",
            "  tidemark mirror create old --source kafka://kafka-1:9092 --topic 'orders.*'"
        })
final class MirrorCreate extends LinkCommand {
    @Option(
            names = "--source",
            required = true,
            paramLabel = "HOST:PORT[,...]",
            description = "Source nodes, as the target's brokers reach them. Start with kafka:// for Apache Kafka.")
    private String source = "";

    @Option(
            names = "--topic",
            paramLabel = "REGEX",
            description = "Topics to copy, matched against the whole name; may be repeated. Default: all.")
    private List<String> topics = new ArrayList<>();

    @Option(
            names = "--group",
            paramLabel = "REGEX",
            description = "Groups whose offsets to copy; may be repeated. Default: all.")
    private List<String> groups = new ArrayList<>();

    @Option(names = "--exclude-topic", paramLabel = "REGEX", description = "Topics to leave out; may be repeated.")
    private List<String> excludeTopics = new ArrayList<>();

    @Option(names = "--exclude-group", paramLabel = "REGEX", description = "Groups to leave out; may be repeated.")
    private List<String> excludeGroups = new ArrayList<>();

    @Option(names = "--no-groups", description = "Copy no group offsets.")
    private boolean skipGroups;

    @Option(
            names = "--sync-acls",
            description =
                    "Copy the ACLs of the mirrored topics and groups, replacing this cluster's literal ACLs for them.")
    private boolean syncAcls;

    @Mixin
    private AccessOptions access = new AccessOptions();

    @Option(
            names = "--redirect-clients",
            description =
                    "After a switch, have the old source send its running producers and consumers to the cluster that takes the writes.")
    private boolean redirectClients;

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description =
                    "Prefix of the mirror topics' names, including any separator, such as 'east.'. Default: none.")
    private String prefix = "";

    @Option(
            names = "--throttle",
            paramLabel = "RATE",
            converter = Units.ByteRate.class,
            description = "Limit for each target broker, such as 10MB/s. Default: none.")
    private long throttle;

    @Option(
            names = "--replication-factor",
            paramLabel = "N",
            description = "Replicas of each mirror partition. Default: the target's default.")
    private int replicationFactor;

    @Option(
            names = "--sync-interval",
            paramLabel = "DURATION",
            converter = Units.Millis.class,
            description = "How often to copy new topics, configs and group offsets. Default: 1s.")
    private long syncIntervalMs;

    @Option(
            names = "--source-config",
            paramLabel = "KEY=VALUE",
            description =
                    "A setting of the clients that read the source; may be repeated. Stored in plain text; TLS settings and credentials belong in the brokers' mirror.credentials.dir.")
    private Map<String, String> sourceConfigs = new LinkedHashMap<>();

    MirrorCreate(Session session) {
        super(session);
    }

    @Override
    int run(MirrorAdmin mirrors) {
        if (skipGroups && !groups.isEmpty()) {
            throw CommandException.usage("--no-groups cannot be combined with --group");
        }
        if (skipGroups && !excludeGroups.isEmpty()) {
            throw CommandException.usage("--no-groups cannot be combined with --exclude-group");
        }
        if (syncIntervalMs != (int) syncIntervalMs) {
            throw CommandException.usage("--sync-interval must be 50ms to 1h");
        }
        MirrorSpec.Builder spec = MirrorSpec.newBuilder();
        access.toAccess().ifPresent(spec::setAccess);
        if (redirectClients) {
            spec.setRedirectClients(true);
        }
        MirrorDescription mirror = mirrors.create(spec.setName(name)
                .setSource(source)
                .addAllTopics(topics)
                .addAllGroups(groups)
                .addAllExcludeTopics(excludeTopics)
                .addAllExcludeGroups(excludeGroups)
                .setSkipGroups(skipGroups)
                .setSyncAcls(syncAcls)
                .setPrefix(prefix)
                .setThrottleBytesPerS(throttle)
                .setReplicationFactor(replicationFactor)
                .setSyncIntervalMs((int) syncIntervalMs)
                .putAllClientConfigs(sourceConfigs)
                .build());
        mirror.getReport()
                .getProblemsList()
                .forEach(
                        problem -> terminal.warn(Printable.inline(problem.getSubject() + ": " + problem.getMessage())));
        return confirm(
                mirror,
                "Created mirror " + name + " of cluster " + mirror.getLink().getSourceClusterId()
                        + ". Check its progress with 'tidemark mirror describe " + name + "'.");
    }
}
