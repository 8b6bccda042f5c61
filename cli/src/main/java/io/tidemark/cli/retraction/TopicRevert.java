// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.retraction;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.cli.backup.RepositoryOptions;
import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Json;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.PlanWarnings;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Table;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.repair.Findings;
import io.tidemark.repair.RepairTarget;
import io.tidemark.repair.RevertPlan;
import io.tidemark.repair.RevertPlan.Keys;
import io.tidemark.repair.RevertPlan.Lost;
import io.tidemark.repair.RevertPlan.Written;
import io.tidemark.repair.Scope;
import io.tidemark.repair.Selection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tidemark topic revert}. */
@Command(
        name = "revert",
        description =
                "Undo bad writes to compacted topics: append the earlier value, or a tombstone, for each key whose latest record is"
                        + " selected. Without --yes, only prints the plan. Exits with code 3 if some keys may not be reverted.",
        footer = {
            "",
            "Examples:",
            "  tidemark topic revert prices --from -1h --to now",
            "  tidemark topic revert prices --from -1h --to now --producer 4711 --repo /mnt/backup --yes"
        })
public final class TopicRevert implements Callable<Integer> {

    /** The topic's limit is the only one for a value. */
    private static final Map<String, String> CLIENT_DEFAULTS = Map.of("max.request.size", "64MiB");

    private final Session session;

    @Mixin
    private SelectionOptions options = new SelectionOptions();

    @ArgGroup(exclusive = false)
    private @Nullable RepositoryOptions backup;

    @Option(
            names = "--lost-values",
            paramLabel = "ACTION",
            description =
                    "For keys whose earlier value compaction may have removed: refuse, skip them, or delete them. Default: refuse.")
    private Lost lost = Lost.refuse;

    @Option(
            names = "--allow-shared-keys",
            description = "Proceed although some keys also have records in other partitions, and exit with code 3.")
    private boolean allowsShared;

    @Mixin
    private ConsentOptions consent = new ConsentOptions();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    /** {@code written} is null for a plan. */
    private record Result(
            boolean reverted,
            @Nullable Written written,
            List<Keys> keys,
            @Json.Inline PlanText.Plan plan) {}

    /** The command in a session. */
    public TopicRevert(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        Selection selection = options.parse(System.currentTimeMillis());
        ClientConfig config = cluster.clientConfig(CLIENT_DEFAULTS);
        try (RepairTarget target = session.repairTarget(config);
                ObjectStore store = backup == null ? null : backup.openStore()) {
            Scope scope = options.scope(selection, target.topics());
            Repository repository =
                    backup == null || store == null ? null : Repository.open(store, backup.passphrase());
            return finish(
                    config,
                    scope,
                    new RevertPlan(target, scope, new RevertPlan.Options(repository, lost, allowsShared)));
        }
    }

    private int finish(ClientConfig config, Scope scope, RevertPlan revert) {
        Terminal terminal = session.terminal();
        Selection selection = scope.selection();
        Findings findings = revert.findings();
        List<Keys> plan = revert.keys();
        if (!output.isJson()) {
            printPlan(selection, findings, plan);
        } else if (revert.refusal().isPresent() || !consent.isConfirmed()) {
            terminal.json(new Result(false, null, plan, PlanText.json(selection, findings, revert.problems())));
        }
        PlanText.warnOrRefuse(terminal, scope, findings, revert.refusal());
        Written written = consent.isConfirmed() ? write(config, revert) : null;
        PlanWarnings.print(terminal, revert.problems());
        if (written == null) {
            terminal.news(
                    plan.isEmpty()
                            ? "Nothing needs to change."
                            : "Nothing was changed. To revert these keys, pass --yes.");
        } else if (output.isJson()) {
            terminal.json(new Result(true, written, plan, PlanText.json(selection, findings, revert.problems())));
        } else {
            terminal.line("Reverted " + PlanText.count(written.keys(), "key") + "."
                    + (written.repeated() == 0
                            ? ""
                            : " Wrote " + PlanText.count(written.repeated(), "newer value")
                                    + " again, which had arrived meanwhile."));
        }
        return findings.isComplete() ? PlanWarnings.exitCode(revert.problems()) : ExitCode.UNHEALTHY;
    }

    private void printPlan(Selection selection, Findings findings, List<Keys> plan) {
        Terminal terminal = session.terminal();
        terminal.line(PlanText.count(findings.records(), "record") + " " + selection.describe()
                + ". Keys that have no newer record:");
        Table table = new Table("PARTITION", "KEYS", "EARLIER VALUE", "TOMBSTONE", "LOST VALUE");
        plan.forEach(keys -> table.row(
                keys.topic() + "-" + keys.partition(), keys.total(), keys.values(), keys.tombstones(), keys.lost()));
        table.print(terminal);
        PlanText.printClients(terminal, findings, "revert");
    }

    private Written write(ClientConfig config, RevertPlan revert) {
        try (Producer producer =
                session.clients().producer(config.with("acks", "all").with("enable.idempotence", "true"))) {
            return revert.apply(producer);
        }
    }
}
