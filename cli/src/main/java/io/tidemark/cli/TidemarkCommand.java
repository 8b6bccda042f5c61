// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli;

import io.tidemark.cli.access.AclCommand;
import io.tidemark.cli.access.QuotaCommand;
import io.tidemark.cli.access.UserCommand;
import io.tidemark.cli.archive.ArchiveClasses;
import io.tidemark.cli.archive.Rehearse;
import io.tidemark.cli.backup.BackupCommand;
import io.tidemark.cli.balancer.BalancerCommand;
import io.tidemark.cli.broker.BrokerCommand;
import io.tidemark.cli.cert.CertCommand;
import io.tidemark.cli.cluster.ClusterCommand;
import io.tidemark.cli.console.ConsoleCommand;
import io.tidemark.cli.demo.DemoCommand;
import io.tidemark.cli.drill.DrillCommand;
import io.tidemark.cli.features.FeaturesCommand;
import io.tidemark.cli.group.GroupCommand;
import io.tidemark.cli.health.DoctorCommand;
import io.tidemark.cli.log.LogCommand;
import io.tidemark.cli.mirror.MirrorCommand;
import io.tidemark.cli.partition.PartitionCommand;
import io.tidemark.cli.perf.PerfCommand;
import io.tidemark.cli.quorum.QuorumCommand;
import io.tidemark.cli.record.Consume;
import io.tidemark.cli.record.Produce;
import io.tidemark.cli.reference.CompletionCommand;
import io.tidemark.cli.reference.ReferenceCommand;
import io.tidemark.cli.server.ConfigCommand;
import io.tidemark.cli.server.DevCommand;
import io.tidemark.cli.server.FormatCommand;
import io.tidemark.cli.server.ServerCommand;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.WatchedClients;
import io.tidemark.cli.tier.TierCommand;
import io.tidemark.cli.topic.TopicCommand;
import io.tidemark.cli.transaction.TransactionCommand;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;

/** {@code tidemark}: the root of all commands. */
@Command(
        name = "tidemark",
        description = "A replicated log that keeps every acknowledged record.",
        versionProvider = Version.class,
        footer = {
            "",
            "Examples:",
            "  tidemark demo                        kill a node and verify every record",
            "  tidemark dev                         one node for Kafka and gRPC clients",
            "  tidemark cluster start               three nodes on this machine",
            "  tidemark topic create orders --partitions 6",
            "  tidemark produce orders --file orders.csv",
            "  tidemark consume orders --from earliest --follow",
            "  tidemark cluster kill 2 && tidemark topic describe orders",
            "",
            "Exit codes: 0 success, 1 failure, 2 invalid arguments or config, 3 unhealthy."
        })
final class TidemarkCommand {
    private TidemarkCommand() {}

    /**
     * Builds the command tree for the given arguments. A command that starts a node is registered alone, because loading
     * the others by reflection would slow down startup.
     */
    static CommandLine commandLine(Session session, String... words) {
        CommandLine root = new CommandLine(new TidemarkCommand());
        String name = words.length > 0 ? words[0] : "";
        if (name.equals(ServerCommand.NAME)) {
            root.addSubcommand(new ServerCommand(session));
        } else if (name.equals(DevCommand.NAME)) {
            root.addSubcommand(new DevCommand(session));
        } else {
            addAll(root, session);
        }
        return configured(root, session);
    }

    private static void addAll(CommandLine root, Session session) {
        // Commands that cause outages or report their own progress keep the plain session.
        Session watched = WatchedClients.of(session);
        root.addSubcommand(new DemoCommand(session))
                .addSubcommand(new DevCommand(session))
                .addSubcommand(ClusterCommand.commandLine(session))
                .addSubcommand(TopicCommand.commandLine(watched))
                .addSubcommand(BrokerCommand.commandLine(watched))
                .addSubcommand(BalancerCommand.commandLine(watched))
                .addSubcommand(PartitionCommand.commandLine(watched))
                .addSubcommand(GroupCommand.commandLine(watched))
                .addSubcommand(TransactionCommand.commandLine(watched))
                .addSubcommand(UserCommand.commandLine(session))
                .addSubcommand(AclCommand.commandLine(session))
                .addSubcommand(QuotaCommand.commandLine(session))
                .addSubcommand(QuorumCommand.commandLine(watched))
                .addSubcommand(FeaturesCommand.commandLine(watched))
                .addSubcommand(new Produce(watched))
                .addSubcommand(new Consume(watched))
                .addSubcommand(BackupCommand.commandLine(session))
                .addSubcommand(TierCommand.commandLine(session))
                .addSubcommand(PerfCommand.commandLine(session))
                .addSubcommand(LogCommand.commandLine(session))
                .addSubcommand(new ServerCommand(session))
                .addSubcommand(new FormatCommand(session))
                .addSubcommand(CertCommand.commandLine(session))
                .addSubcommand(ConfigCommand.commandLine(watched))
                .addSubcommand(new DoctorCommand(watched))
                .addSubcommand(new ConsoleCommand(session))
                .addSubcommand(MirrorCommand.commandLine(session))
                .addSubcommand(DrillCommand.commandLine(session))
                .addSubcommand(new CompletionCommand(session))
                .addSubcommand(new ReferenceCommand(session))
                .addSubcommand(new ArchiveClasses(session))
                .addSubcommand(new Rehearse());
    }

    private static CommandLine configured(CommandLine root, Session session) {
        root.getCommandSpec().addOption(helpOption());
        root.getCommandSpec().addOption(versionOption());
        root.setCaseInsensitiveEnumValuesAllowed(true);
        root.setColorScheme(
                CommandLine.Help.defaultColorScheme(session.terminal().isInteractive() ? Ansi.AUTO : Ansi.OFF));
        root.setOut(new PrintWriter(session.terminal().out(), true, StandardCharsets.UTF_8));
        root.setErr(new PrintWriter(session.terminal().err(), true, StandardCharsets.UTF_8));
        root.setUsageHelpLongOptionsMaxWidth(32);
        root.setExecutionStrategy(parsed -> execute(session, parsed));
        root.setParameterExceptionHandler((e, words) -> onBadCommandLine(session, e));
        root.setExecutionExceptionHandler((e, command, result) -> Failures.report(session, e));
        return root;
    }

    private static int execute(Session session, CommandLine.ParseResult parsed) {
        int exitCode = new CommandLine.RunLast().execute(parsed);
        Optional<String> problem = session.terminal().outputProblem();
        problem.ifPresent(cause -> session.terminal().error("cannot write to standard output: " + cause));
        return problem.isPresent() ? ExitCode.ERROR : exitCode;
    }

    private static CommandLine.Model.OptionSpec helpOption() {
        return CommandLine.Model.OptionSpec.builder("-h", "--help")
                .type(boolean.class)
                .usageHelp(true)
                .scopeType(ScopeType.INHERIT)
                .description("Show this help.")
                .build();
    }

    private static CommandLine.Model.OptionSpec versionOption() {
        return CommandLine.Model.OptionSpec.builder("-V", "--version")
                .type(boolean.class)
                .versionHelp(true)
                .scopeType(ScopeType.INHERIT)
                .description("Show the version.")
                .build();
    }

    private static int onBadCommandLine(Session session, ParameterException e) {
        CommandLine command = e.getCommandLine();
        session.terminal()
                .error(e.getMessage() + " (see '" + command.getCommandSpec().qualifiedName() + " --help')");
        return CommandLine.ExitCode.USAGE;
    }
}
