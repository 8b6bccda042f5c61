// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.cli.terminal.ClusterAccess;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Printable;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Table;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.cli.terminal.Units;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.repair.finish.FinishPlanner;
import io.tidemark.repair.finish.FinishRun;
import io.tidemark.repair.finish.FinishSite;
import io.tidemark.repair.finish.FinishStep;
import io.tidemark.repair.finish.FinishStep.Action;
import io.tidemark.warning.Names;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tidemark backup finish}. */
@Command(
        name = "finish",
        description =
                "Finish a restore: resync the standbys, resume retention and compaction, and delete the old topics. Prints only"
                        + " the plan unless --yes is given. Repeat an interrupted command. Exits with 3 if it skipped a step.",
        footer = {
            "",
            "Examples:",
            "  tidemark backup finish --topic orders --yes",
            "  tidemark backup finish --standby west --delete-discarded --yes"
        })
final class BackupFinish implements Callable<Integer> {
    private final Session session;

    @Mixin
    private TopicFilter topics = new TopicFilter();

    @Option(
            names = "--standby",
            paramLabel = "CLUSTER",
            description =
                    "A cluster that mirrors this one: its directory, a .properties file with bootstrap.servers and credentials,"
                            + " or HOST:PORT. May be repeated.")
    private List<String> standbys = new ArrayList<>();

    @Option(
            names = "--delete-discarded",
            description =
                    "Also delete the replaced topics, which may be the only copy of the records that the restore discarded.")
    private boolean deletesDiscarded;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = Units.SecondsAsMillis.class,
            description = "How long to wait for the standbys to copy the restored topics. Default: 5m.")
    private long timeoutMs = 300_000;

    @Mixin
    private RestoreStepOptions common = new RestoreStepOptions();

    record Report(boolean executed, boolean finished, List<Row> steps) {}

    record Row(String clusterId, boolean standby, String topic, String action, String reason) {}

    BackupFinish(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if (timeoutMs < 0 || timeoutMs > Duration.ofDays(30).toMillis()) {
            throw CommandException.usage("--timeout must be 0 to 30d");
        }
        List<ClientConfig> configs =
                standbys.stream().map(BackupFinish::standbyConfig).toList();
        List<FinishSite> sites = new ArrayList<>();
        try (FinishSite home = site(common.clientConfig())) {
            configs.forEach(config -> sites.add(site(config)));
            FinishPlanner planner = new FinishPlanner(home, sites, deletesDiscarded);
            List<FinishStep> plan = planner.plan(topics.patterns());
            List<String> others = planner.heldBeside(plan);
            if (!others.isEmpty()) {
                session.terminal()
                        .warn("--topic leaves the restore of " + Names.brief(others)
                                + " unfinished. Omit it to finish every restored topic.");
            }
            return finish(home, plan);
        } finally {
            sites.forEach(FinishSite::close);
        }
    }

    private FinishSite site(ClientConfig config) {
        return new FinishSite(config, session.clients().admin(config), session.terminal());
    }

    private static ClientConfig standbyConfig(String text) {
        Path path = Path.of(text);
        if (!Files.exists(path) && !text.contains(":")) {
            throw CommandException.usage(
                    "--standby must be a cluster directory, a file or HOST:PORT, not \"" + text + "\"");
        }
        ClusterAccess access = Files.isDirectory(path)
                ? ClusterAccess.ofSource(null, path, null)
                : Files.exists(path)
                        ? ClusterAccess.ofSource(null, null, path)
                        : ClusterAccess.ofSource(text, null, null);
        return access.clientConfig(RestoreSelection.CLIENT_DEFAULTS);
    }

    private int finish(FinishSite home, List<FinishStep> plan) {
        Terminal terminal = session.terminal();
        boolean hasWork = plan.stream().anyMatch(step -> step.action() != Action.WAIT);
        if (!common.output().isJson() && hasWork) {
            Table table = new Table("CLUSTER", "TOPIC", "ACTION", "REASON");
            rows(home, plan)
                    .forEach(row -> table.row(
                            row.standby() ? row.clusterId() : "this one", row.topic(), row.action(), row.reason()));
            table.print(terminal);
        }
        if (!common.isConfirmed()) {
            if (common.output().isJson()) {
                terminal.json(new Report(false, false, rows(home, plan)));
            } else if (!hasWork) {
                terminal.line("Nothing is left to change.");
            }
            terminal.news("nothing was changed" + (hasWork ? ": pass --yes to finish the restore" : ""));
            return ExitCode.OK;
        }
        List<FinishStep> taken = new FinishRun(home, terminal, timeoutMs).run(plan);
        boolean finished = taken.stream().noneMatch(step -> step.action() == Action.SKIP);
        if (common.output().isJson()) {
            terminal.json(new Report(true, finished, rows(home, taken)));
        } else {
            printLeft(taken, Action.KEEP, "Kept: ");
            printLeft(taken, Action.SKIP, "Unfinished: ");
            terminal.line(
                    !finished
                            ? "The other steps are done."
                            : hasWork
                                    ? "The restore of " + Names.brief(restoredNames(taken)) + " is finished."
                                    : "Nothing is left to change.");
        }
        if (taken.stream().anyMatch(step -> step.action() == Action.DELETE || step.action() == Action.DELETE_COPY)) {
            terminal.news("Deleted topics stay on disk for their delete.grace.ms; 'tidemark topic delete NAME --purge'"
                    + " frees the space at once.");
        }
        return finished ? ExitCode.OK : ExitCode.UNHEALTHY;
    }

    private static List<String> restoredNames(List<FinishStep> steps) {
        return steps.stream().map(step -> step.restored().getName()).distinct().toList();
    }

    private void printLeft(List<FinishStep> steps, Action action, String label) {
        steps.stream().filter(step -> step.action() == action).forEach(step -> session.terminal()
                .line(Printable.inline(label + step.topic().getName() + " on cluster "
                        + step.site().id() + ": " + step.reason())));
    }

    private static List<Row> rows(FinishSite home, List<FinishStep> steps) {
        return steps.stream()
                .map(step -> new Row(
                        step.site().id(),
                        !step.site().equals(home),
                        step.topic().getName(),
                        step.action().label(),
                        step.reason()))
                .toList();
    }
}
