// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli;

import io.tidemark.cli.access.AclCommand;
import io.tidemark.cli.access.QuotaCommand;
import io.tidemark.cli.access.UserCommand;
import io.tidemark.cli.backup.BackupCommand;
import io.tidemark.cli.balancer.BalancerCommand;
import io.tidemark.cli.broker.BrokerCommand;
import io.tidemark.cli.cert.CertCommand;
import io.tidemark.cli.cluster.ClusterCommand;
import io.tidemark.cli.demo.DemoCommand;
import io.tidemark.cli.drill.DrillCommand;
import io.tidemark.cli.features.FeaturesCommand;
import io.tidemark.cli.group.GroupCommand;
import io.tidemark.cli.health.DoctorCommand;
import io.tidemark.cli.install.ClusterInit;
import io.tidemark.cli.install.ClusterInstall;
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
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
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
    private static final Set<String> USING_ALL_COMMANDS = Set.of("completion", "reference", "rehearse");

    private TidemarkCommand() {}

    /** Builds the command tree for the given arguments. The named command is registered alone, because reflection is slow. */
    static CommandLine commandLine(Session session, String... words) {
        CommandLine root = new CommandLine(new TidemarkCommand());
        Map<String, Supplier<Object>> commands = commands(session);
        if (words.length > 0 && commands.containsKey(words[0]) && !USING_ALL_COMMANDS.contains(words[0])) {
            commands.keySet().retainAll(Set.of(words[0]));
        }
        commands.values().forEach(command -> root.addSubcommand(command.get()));
        return configured(root, session);
    }

    private static Map<String, Supplier<Object>> commands(Session session) {
        // Commands that cause outages or report their own progress keep the plain session.
        Session watched = WatchedClients.of(session);
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("demo", () -> new DemoCommand(session));
        commands.put(DevCommand.NAME, () -> new DevCommand(session));
        commands.put("cluster", () -> ClusterCommand.commandLine(session)
                .addSubcommand(new ClusterInit(session, System.getenv()))
                .addSubcommand(new ClusterInstall(session)));
        commands.put("topic", () -> TopicCommand.commandLine(watched));
        commands.put("broker", () -> BrokerCommand.commandLine(watched));
        commands.put("balancer", () -> BalancerCommand.commandLine(watched));
        commands.put("partition", () -> PartitionCommand.commandLine(watched));
        commands.put("group", () -> GroupCommand.commandLine(watched));
        commands.put("transaction", () -> TransactionCommand.commandLine(watched));
        commands.put("user", () -> UserCommand.commandLine(session));
        commands.put("acl", () -> AclCommand.commandLine(session));
        commands.put("quota", () -> QuotaCommand.commandLine(session));
        commands.put("quorum", () -> QuorumCommand.commandLine(watched));
        commands.put("features", () -> FeaturesCommand.commandLine(watched));
        commands.put("produce", () -> new Produce(watched));
        commands.put("consume", () -> new Consume(watched));
        commands.put("backup", () -> BackupCommand.commandLine(session));
        commands.put("tier", () -> TierCommand.commandLine(session));
        commands.put("perf", () -> PerfCommand.commandLine(session));
        commands.put("log", () -> LogCommand.commandLine(session));
        commands.put(ServerCommand.NAME, () -> new ServerCommand(session));
        commands.put("format", () -> new FormatCommand(session));
        commands.put("cert", () -> CertCommand.commandLine(session));
        commands.put("config", () -> ConfigCommand.commandLine(watched));
        commands.put("doctor", () -> new DoctorCommand(watched));
        commands.put("console", () -> new ConsoleCommand(session));
        commands.put("mirror", () -> MirrorCommand.commandLine(session));
        commands.put("drill", () -> DrillCommand.commandLine(session));
        commands.put("completion", () -> new CompletionCommand(session));
        commands.put("reference", () -> new ReferenceCommand(session));
        commands.put("archive-classes", () -> new ArchiveClasses(session));
        commands.put("rehearse", Rehearse::new);
        return commands;
    }

    private static CommandLine configured(CommandLine root, Session session) {
        root.getCommandSpec().addOption(helpOption());
        root.getCommandSpec().addOption(versionOption());
        CommandHeadings.install(root);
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
