// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.drill;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.GracefulStop;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Units;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.ElectionKind;
import io.tidemark.v1.TopicDescription;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "leader-loss",
        description =
                "Make one broker, or all of a rack, stop responding without warning, and measure the pause, errors and losses of a canary producer and consumer. Applications pause too. Without --stop-command the outage ends by itself, even if this command dies. Exits with 3 if a limit is exceeded, and with 1 if the drill is unsafe or records are lost.",
        footer = {
            "",
            "Examples:",
            "  tidemark drill leader-loss --dry-run",
            "  tidemark drill leader-loss --broker 2 --max-pause 2s --yes",
            "  tidemark drill leader-loss --rack west --yes"
        })
final class DrillLeaderLoss implements Callable<Integer> {
    private final Session session;

    @Option(
            names = "--broker",
            paramLabel = "ID",
            description =
                    "The broker to lose. Default: of those that can be spared, the one that leads most partitions.")
    private @Nullable Integer brokerId;

    @Option(names = "--rack", paramLabel = "RACK", description = "Lose every broker of this rack or site at once.")
    private @Nullable String rack;

    @Option(
            names = "--max-pause",
            paramLabel = "DURATION",
            converter = Units.SecondsAsMillis.class,
            description = "Limit for the pause of writes and reads. Default: they must resume during the outage.")
    private long pauseMaxMs = Long.MAX_VALUE;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            converter = Units.SecondsAsMillis.class,
            description = "Length of the outage, 1s to 2m. Default: 10s.")
    private long outageMs = 10_000;

    @Option(
            names = "--rejoin-timeout",
            paramLabel = "DURATION",
            converter = Units.SecondsAsMillis.class,
            description = "Limit for the time to a full ISR after the outage, 1s to 30m. Default: 2m.")
    private long rejoinTimeoutMs = 120_000;

    @Option(
            names = "--accept-risk",
            description = "Run even if a topic is written without acks=all or would be left with one in-sync replica.")
    private boolean acceptRisk;

    @Mixin
    private StopCommands commands = new StopCommands();

    @Mixin
    private ConsentOptions consent = new ConsentOptions();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    DrillLeaderLoss(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        requireRange("--duration", outageMs, 2);
        requireRange("--rejoin-timeout", rejoinTimeoutMs, 30);
        boolean stops = commands.isGiven();
        if (rack != null && (brokerId != null || stops)) {
            throw CommandException.usage("--rack cannot be combined with --broker or --stop-command");
        }
        ClientConfig config = cluster.clientConfig(Map.of());
        DrillTarget target;
        try (Admin admin = session.clients().admin(config)) {
            target = rack == null
                    ? DrillTarget.choose(admin, brokerId, acceptRisk)
                    : DrillTarget.ofRack(admin, rack, acceptRisk);
            if (stops) {
                StopCommands.requireStoppable(admin, target);
            }
        }
        if (!consent.isGiven(
                session.terminal(),
                (stops ? "stop" : "silence") + " " + target.label() + " for " + outageMs
                        + " ms and pause the clients of " + target.topics().size() + " topic(s) until it is fenced")) {
            return ExitCode.OK;
        }
        GracefulStop onSignal = new GracefulStop(Thread.currentThread()::interrupt);
        // Only the observer avoids the broker. The canary has to find the new leader by itself.
        try (onSignal;
                Admin observer = session.clients().admin(config.with("bootstrap.servers", target.otherBrokers()))) {
            LeaderLossReport report = run(observer, config, target);
            if (output.isJson()) {
                session.terminal().json(report);
            } else {
                report.print(session.terminal());
            }
            new DrillReceipts(session.terminal(), report.passed(), report.pauseMs())
                    .record(
                            observer,
                            target.topics().stream()
                                    .map(TopicDescription::getName)
                                    .collect(Collectors.toSet()),
                            BackupStatus.Builder::setLeaderLossDrill);
            return report.exitCode();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw CommandException.failed("the drill was interrupted");
        }
    }

    private LeaderLossReport run(Admin admin, ClientConfig config, DrillTarget target) throws InterruptedException {
        try (DrillClaim claim = new DrillClaim(admin, session.terminal(), target, (int) outageMs);
                Canary canary = new Canary(
                        session.clients(),
                        config,
                        admin.describeTopics(List.of(claim.topic())).get(0))) {
            session.terminal().news("setup: the canary topic is " + claim.topic());
            OutageWatch watch = new OutageWatch(admin, session.terminal(), target, canary.start());
            OutageWatch.Timeline timeline = commands.isGiven()
                    ? watch.runStop(commands, outageMs, rejoinTimeoutMs)
                    : watch.run(claim, outageMs, rejoinTimeoutMs);
            canary.drain();
            // The second pass then reads the copy of the broker that was away.
            admin.electLeaders(ElectionKind.ELECTION_KIND_PREFERRED, claim.topic(), List.of(0));
            LeaderLossReport report = LeaderLossReport.of(target, timeline, canary.verify(), pauseMaxMs);
            return commands.isGiven() ? report.ofStop(watch.hasRestarted()) : report;
        }
    }

    private static void requireRange(String option, long valueMs, int maxMinutes) {
        if (valueMs < 1_000 || valueMs > Duration.ofMinutes(maxMinutes).toMillis()) {
            throw CommandException.usage(option + " must be 1s to " + maxMinutes + "m, not " + valueMs + " ms");
        }
    }
}
