// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.retraction;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.cli.backup.RepositoryOptions;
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
import io.tidemark.client.producer.Producer;
import io.tidemark.repair.Findings;
import io.tidemark.repair.RepairTarget;
import io.tidemark.repair.RetractionPlan;
import io.tidemark.repair.RetractionPlan.Applied;
import io.tidemark.repair.RetractionPlan.Kind;
import io.tidemark.repair.RevertPlan;
import io.tidemark.repair.RevertPlan.Keys;
import io.tidemark.repair.RevertPlan.Lost;
import io.tidemark.repair.RevertPlan.Written;
import io.tidemark.repair.Scope;
import io.tidemark.repair.Selection;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.WarningSeverity;
import io.tidemark.wire.RetractedSpans;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What {@code topic retract} and {@code topic revert} share: the options, and the steps from the plan to the change. */
final class RepairRun {
    /** The topic's limit is the only one for a value. */
    private static final Map<String, String> CLIENT_DEFAULTS = Map.of("max.request.size", "64MiB");

    @Mixin
    private SelectionOptions options = new SelectionOptions();

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            description = "Why, for the listing and the audit log. Required with --yes, except by revert.")
    private String reason = "";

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

    /**
     * Each command has only its own of the two flags.
     *
     * @param id null for a plan, and if nothing more was hidden
     * @param written null for a plan
     */
    private record Result(
            @Nullable String id,
            @Json.OmitNull @Nullable Boolean retracted,
            @Json.OmitNull @Nullable Boolean reverted,
            @Nullable Written written,
            List<Keys> keys,
            @Json.Inline PlanText.Plan plan) {}

    /** Returns the exit code. */
    int run(Session session, Kind kind) {
        if (lacksReason(kind) && consent.isConfirmed()) {
            throw CommandException.usage("--yes needs --reason, which tells others why the records are hidden");
        } else if (reason.length() > RetractedSpans.REASON_MAX_CHARS) {
            throw CommandException.usage(
                    "--reason has more than " + RetractedSpans.REASON_MAX_CHARS + " characters; shorten it");
        }
        Selection selection = options.parse(System.currentTimeMillis());
        ClientConfig config = cluster.clientConfig(CLIENT_DEFAULTS);
        try (RepairTarget target = session.repairTarget(config);
                ObjectStore store = backup == null ? null : backup.openStore()) {
            Scope scope = options.scope(selection, target.topics());
            Repository repository =
                    backup == null || store == null ? null : Repository.open(store, backup.passphrase());
            try (RetractionPlan plan = RetractionPlan.of(
                    target,
                    scope,
                    kind,
                    reason.isBlank() ? "topic revert" : reason,
                    new RevertPlan.Options(repository, lost, allowsShared))) {
                ClientConfig safe = config.with("acks", "all").with("enable.idempotence", "true");
                return finish(session.terminal(), kind, scope, plan, () -> session.clients()
                        .producer(safe));
            }
        }
    }

    private boolean lacksReason(Kind kind) {
        return kind == Kind.RETRACT && reason.isBlank();
    }

    private int finish(Terminal terminal, Kind kind, Scope scope, RetractionPlan plan, Supplier<Producer> producers) {
        Findings findings = plan.findings();
        if (!output.isJson()) {
            PlanText.print(terminal, scope.selection(), plan, kind == Kind.RETRACT ? "retraction" : "revert");
        } else if (plan.refusal().isPresent()) {
            terminal.json(result(kind, scope, plan, null));
        }
        PlanText.warnOrRefuse(terminal, scope, findings, plan.refusal());
        Applied applied = consent.isConfirmed() ? plan.apply(producers) : null;
        if (applied == null) {
            plan.validate();
        }
        if (output.isJson()) {
            terminal.json(result(kind, scope, plan, applied));
        }
        List<PlanWarning> warnings = warnings(plan, applied);
        Map<Boolean, List<PlanWarning>> byNote = warnings.stream()
                .collect(
                        Collectors.partitioningBy(each -> each.getSeverity() == WarningSeverity.WARNING_SEVERITY_INFO));
        PlanWarnings.print(terminal, byNote.getOrDefault(false, List.of()));
        if (applied == null) {
            terminal.news(
                    plan.id().isEmpty() && plan.revert().keys().isEmpty()
                            ? "Nothing needs to change."
                            : "Nothing was changed. To "
                                    + (kind == Kind.RETRACT ? "retract these records" : "revert these keys") + ", pass "
                                    + (lacksReason(kind) ? "--reason and " : "") + "--yes.");
        } else if (!output.isJson()) {
            PlanText.printOutcome(terminal, plan, applied.written());
        }
        byNote.getOrDefault(true, List.of()).forEach(note -> terminal.news(note.getMessage()));
        return findings.isComplete() ? PlanWarnings.exitCode(warnings) : ExitCode.UNHEALTHY;
    }

    private static List<PlanWarning> warnings(RetractionPlan plan, @Nullable Applied applied) {
        return Stream.concat(
                        plan.revert().problems().stream(),
                        applied == null ? Stream.empty() : applied.lagging().stream())
                .toList();
    }

    private static Result result(Kind kind, Scope scope, RetractionPlan plan, @Nullable Applied applied) {
        Boolean isDone = applied != null;
        return new Result(
                applied == null ? null : plan.id().orElse(null),
                kind == Kind.RETRACT ? isDone : null,
                kind == Kind.REVERT ? isDone : null,
                applied == null ? null : applied.written(),
                plan.revert().keys(),
                PlanText.json(scope.selection(), plan.findings(), warnings(plan, applied)));
    }
}
