// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.retraction;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Json;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.PlanWarnings;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.repair.Findings;
import io.tidemark.repair.RepairTarget;
import io.tidemark.repair.RetractionPlan;
import io.tidemark.repair.Scope;
import io.tidemark.repair.Selection;
import io.tidemark.v1.PlanWarning;
import io.tidemark.wire.RetractedSpans;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tidemark topic retract}. */
@Command(
        name = "retract",
        description =
                "Hide bad records from all consumers. Offsets and other records stay, and nothing is erased. Without --yes,"
                        + " only prints the plan. Exits with code 3 if part of the selection could not be read, or a fenced"
                        + " broker may still deliver it.",
        footer = {
            "",
            "Examples:",
            "  tidemark topic retract orders --from -1h --to now",
            "  tidemark topic retract orders --from 2026-01-31T10:00Z --to 2026-01-31T11:00Z \\",
            "      --producer 4711 --reason 'wrong prices' --yes",
            "  tidemark topic retract orders --partition 2 --offsets 9100 --reason corrupt --yes"
        })
public final class TopicRetract implements Callable<Integer> {

    private final Session session;

    @Mixin
    private SelectionOptions options = new SelectionOptions();

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            description = "Why, for the listing and the audit log. Required with --yes.")
    private String reason = "";

    @Mixin
    private ConsentOptions consent = new ConsentOptions();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    /** The id is null for a plan. */
    private record Result(
            @Nullable String id,
            boolean retracted,
            @Json.Inline PlanText.Plan plan) {}

    /** The command in a session. */
    public TopicRetract(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        Selection selection = options.parse(System.currentTimeMillis());
        if (consent.isConfirmed() && reason.isBlank()) {
            throw CommandException.usage("--yes needs --reason, which tells others why the records are hidden");
        } else if (reason.length() > RetractedSpans.REASON_MAX_CHARS) {
            throw CommandException.usage(
                    "--reason has more than " + RetractedSpans.REASON_MAX_CHARS + " characters; shorten it");
        }
        ClientConfig config = cluster.clientConfig(Map.of());
        try (RepairTarget target = session.repairTarget(config)) {
            Scope scope = options.scope(selection, target.topics());
            return finish(scope, new RetractionPlan(target, scope, reason));
        }
    }

    private int finish(Scope scope, RetractionPlan plan) {
        Terminal terminal = session.terminal();
        Selection selection = scope.selection();
        Findings findings = plan.findings();
        String id = plan.id();
        if (!output.isJson()) {
            terminal.line("Records " + selection.describe() + ":");
            PlanText.printPartitions(terminal, findings);
            PlanText.printClients(terminal, findings, "retraction");
        } else if (plan.refusal().isPresent()) {
            terminal.json(new Result(null, false, PlanText.json(selection, findings, List.of())));
        }
        PlanText.warnOrRefuse(terminal, scope, findings, plan.refusal());
        boolean isRetracted = consent.isConfirmed();
        List<PlanWarning> lagging = List.of();
        if (isRetracted) {
            lagging = plan.apply();
        } else {
            plan.validate();
        }
        if (output.isJson()) {
            terminal.json(
                    new Result(isRetracted ? id : null, isRetracted, PlanText.json(selection, findings, lagging)));
        }
        PlanWarnings.print(terminal, lagging);
        if (!isRetracted) {
            terminal.news("Nothing was changed. To retract these records, pass "
                    + (reason.isBlank() ? "--reason and " : "") + "--yes.");
        } else if (!output.isJson()) {
            terminal.line("Retraction " + id + " hides " + PlanText.count(findings.records(), "record")
                    + ". To undo it, run 'tidemark topic reinstate " + id + "'.");
        }
        return findings.isComplete() ? PlanWarnings.exitCode(lagging) : ExitCode.UNHEALTHY;
    }
}
