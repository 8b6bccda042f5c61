// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.drill;

import io.tidemark.cli.terminal.ClusterAccess;
import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Json;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Units;
import io.tidemark.cli.trial.FailoverTrial;
import io.tidemark.cli.trial.TrialPlan;
import io.tidemark.cli.trial.TrialResult;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.DrillTopics;
import io.tidemark.client.admin.MirrorAdmin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientSecurity;
import io.tidemark.diagnostics.MirrorProgress;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.MirrorSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "failover",
        description =
                "Mirror a scratch topic with the settings of a link, fail it over under load, and measure the recovery time and recovery point. Run it against the target. The link itself is not changed. Exits with 3 if the link is unhealthy, a limit is exceeded or a user's check fails.",
        footer = {
            "",
            "Examples:",
            "  tidemark drill failover dr",
            "  tidemark drill failover --partitions 100 --max-recovery-time 5s -o json"
        })
final class DrillFailover implements Callable<Integer> {
    private static final int VALUE_BYTES = 100;

    private final Session session;

    @Parameters(paramLabel = "NAME", arity = "0..1", description = "Link name. Default: the only active link.")
    private @Nullable String name;

    @Option(
            names = "--source",
            paramLabel = "HOST:PORT[,...]",
            description = "Source nodes, as this command reaches them. Default: the link's addresses.")
    private @Nullable String sourceAddresses;

    @Option(
            names = "--source-client-config-file",
            paramLabel = "FILE",
            description =
                    "Client settings and credentials for the source, whose addresses must then be in the file or in --source. The target's credentials are never sent to the source.")
    private @Nullable Path sourceConfigFile;

    @Option(
            names = "--source-cluster",
            paramLabel = "DIR",
            description = "Directory of a local source cluster, for its addresses and credentials.")
    private @Nullable Path sourceDirectory;

    @Option(names = "--partitions", paramLabel = "N", description = "Partitions of the scratch topic. Default: 6.")
    private int partitions = 6;

    @Option(
            names = "--records",
            paramLabel = "N",
            description = "Records of 100 bytes to write before the failover. Default: 5000.")
    private int records = 5_000;

    @Option(names = "--pace", paramLabel = "N", description = "Records per second. Default: 1000.")
    private int pace = 1_000;

    @Option(
            names = "--max-recovery-time",
            paramLabel = "DURATION",
            converter = Units.SecondsAsMillis.class,
            description = "Limit for the recovery time. Default: none.")
    private long recoveryTimeMaxMs = Long.MAX_VALUE;

    @Option(
            names = "--max-recovery-point",
            paramLabel = "DURATION",
            converter = Units.SecondsAsMillis.class,
            description = "Limit for the recovery points of the scratch topic and the link. Default: none.")
    private long recoveryPointMaxMs = Long.MAX_VALUE;

    @Mixin
    private TrialUserOptions user = new TrialUserOptions();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    DrillFailover(Session session) {
        this.session = session;
    }

    record Report(
            String mirror,
            @Json.Inline TrialResult trial,
            @Nullable Long linkRecoveryPointMs,
            List<String> problems,
            UserTrial.@Nullable Result user) {}

    @Override
    public Integer call() {
        requireRange("--partitions", partitions, 1_000);
        requireRange("--records", records, TrialPlan.RECORDS_MAX);
        requireRange("--pace", pace, 1_000_000);
        ClientConfig target = cluster.clientConfig(Map.of());
        ClientConfig application = user.clientConfig(target);
        try (Admin admin = session.clients().admin(target)) {
            MirrorAdmin mirrors = admin.mirrors();
            MirrorDescription link = chooseLink(mirrors);
            MirrorSpec spec = link.getLink().getSpec();
            ClientConfig source = sourceConfig(spec);
            try (ScratchMirror scratch = new ScratchMirror(session, source, target)) {
                scratch.create(link.getLink(), partitions);
                Duration timeout = Duration.ofMinutes(1).plusMillis(2L * spec.getSyncIntervalMs());
                TrialPlan plan = new TrialPlan(
                        scratch.name(),
                        partitions,
                        records,
                        Math.max(4 * partitions, pace),
                        pace,
                        timeout,
                        DrillFailover::value);
                FailoverTrial trial = new FailoverTrial(
                        plan, session.clients(), mirrors, source, target, (step, text) -> session.terminal()
                                .news(step + ": " + text));
                TrialResult result = trial.run(() -> mirrors.pause(scratch.name()));
                MirrorDescription after = mirrors.describe(spec.getName());
                UserTrial.Result tried = application == null
                        ? null
                        : new UserTrial(session, application)
                                .run(admin, scratch.name(), after.getTopicsList(), user.required());
                int exitCode = report(spec.getName(), result, new MirrorProgress(after), tried);
                DrillReceipts receipts =
                        new DrillReceipts(session.terminal(), exitCode == ExitCode.OK, result.recoveryTimeMs());
                record(receipts, target, after.getPartitionsList().stream().map(MirrorPartitionStatus::getTopic));
                record(receipts, source, after.getPartitionsList().stream().map(MirrorPartitionStatus::getSourceTopic));
                return exitCode;
            }
        }
    }

    private void record(DrillReceipts receipts, ClientConfig side, Stream<String> topics) {
        try (Admin admin = session.clients().admin(side)) {
            receipts.record(admin, topics.collect(Collectors.toSet()), BackupStatus.Builder::setFailoverDrill);
        }
    }

    private MirrorDescription chooseLink(MirrorAdmin mirrors) {
        List<MirrorDescription> active = (name == null ? mirrors.list() : List.of(mirrors.describe(name)))
                .stream()
                        .filter(mirror -> mirror.getLink().getPhase() == MirrorPhase.MIRROR_PHASE_MIRRORING)
                        .filter(mirror -> !DrillTopics.isDrillTopic(
                                mirror.getLink().getSpec().getName()))
                        .toList();
        if (active.isEmpty()) {
            throw CommandException.failed(
                    (name == null ? "this cluster has no active mirror" : "mirror " + name + " is not active")
                            + ": run the drill against the current target; see 'tidemark mirror list'");
        }
        if (active.size() > 1) {
            throw CommandException.usage("this cluster has several mirrors: name one from 'tidemark mirror list'");
        }
        return active.get(0);
    }

    private ClientConfig sourceConfig(MirrorSpec spec) {
        if (spec.getSource().startsWith("kafka://")) {
            throw CommandException.failed(
                    "cannot drill mirror " + spec.getName()
                            + ": the drill writes to the source, which is Apache Kafka. Create a second link with --prefix and fail that over instead");
        }
        if (sourceConfigFile != null || sourceDirectory != null) {
            return ClusterAccess.ofSource(sourceAddresses, sourceDirectory, sourceConfigFile)
                    .clientConfig(Map.of());
        }
        try {
            Map<String, String> settings = new HashMap<>(spec.getClientConfigsMap());
            // The link is another user's input, and must not make this command read files.
            settings.keySet().removeIf(ClientSecurity::isSecuritySetting);
            settings.put("bootstrap.servers", sourceAddresses == null ? spec.getSource() : sourceAddresses);
            settings.putIfAbsent("default.api.timeout.ms", "15000");
            return new ClientConfig(settings);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("invalid --source: " + e.getMessage());
        }
    }

    /** A scratch topic has no backlog, so the real link's state is part of the verdict. */
    private int report(String linkName, TrialResult result, MirrorProgress link, UserTrial.@Nullable Result tried) {
        List<String> problems = new ArrayList<>(tried == null ? List.of() : tried.problems());
        link.problem().ifPresent(problem -> problems.add("mirror " + linkName + " is unhealthy: " + problem));
        long linkMs = link.recoveryPointMs();
        if (result.recoveryTimeMs() > recoveryTimeMaxMs) {
            problems.add("the recovery time exceeds " + recoveryTimeMaxMs + " ms");
        }
        if (Math.max(result.recoveryPointMs(), linkMs) > recoveryPointMaxMs) {
            problems.add("the recovery point exceeds " + recoveryPointMaxMs + " ms");
        }
        if (recoveryPointMaxMs != Long.MAX_VALUE && link.mirror().getChained()) {
            problems.add("the recovery point of mirror " + linkName
                    + " cannot be confirmed, because its source is or was itself a mirror");
        }
        if (link.mirror().getPartitionsCount() == 0) {
            problems.add("mirror " + linkName + " copies no topic; check its patterns with 'tidemark mirror describe'");
        } else if (linkMs < 0) {
            problems.add("mirror " + linkName + " has no recovery point yet");
        }
        if (link.mirror().getLink().getSpec().getSkipGroups()) {
            session.terminal()
                    .warn("mirror " + linkName + " copies no group offsets, so unlike the drill's group, its consumers"
                            + " would lose their positions");
        }
        if (output.isJson()) {
            session.terminal().json(new Report(linkName, result, linkMs < 0 ? null : linkMs, problems, tried));
        } else {
            session.terminal()
                    .line("Mirror:          " + linkName
                            + (linkMs < 0 ? "" : ", whose own recovery point is " + linkMs + " ms"));
            result.lines().forEach(session.terminal()::line);
            if (tried != null) {
                tried.lines().forEach(session.terminal()::line);
            }
            problems.forEach(session.terminal()::warn);
        }
        if (!result.passed()) {
            return ExitCode.ERROR;
        }
        return problems.isEmpty() ? ExitCode.OK : ExitCode.UNHEALTHY;
    }

    private static byte[] value() {
        byte[] value = new byte[VALUE_BYTES];
        new Random().nextBytes(value);
        return value;
    }

    private static void requireRange(String option, int value, int max) {
        if (value < 1 || value > max) {
            throw CommandException.usage(option + " must be 1 to " + max + ", not " + value);
        }
    }
}
