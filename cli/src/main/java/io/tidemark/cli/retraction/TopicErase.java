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
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.repair.ErasurePlan;
import io.tidemark.repair.RepairTarget;
import io.tidemark.repair.Selection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tidemark topic erase}. */
@Command(
        name = "erase",
        description =
                "Remove records from every copy: replicas, the tier, standbys and backups. It cannot be undone. Offsets and other"
                        + " records stay. Without --yes, only prints the plan. Exits with code 3 if a copy could not be searched, or may"
                        + " still deliver the records. 'topic erasures' shows when the bytes are gone.",
        footer = {
            "",
            "Examples:",
            "  tidemark topic erase orders customers --key c-1042 --repo /backups/main",
            "  tidemark topic erase orders --records leaked.json --reason 'ticket 731' --yes"
        })
public final class TopicErase implements Callable<Integer> {
    private final Session session;

    @Mixin
    private SelectionOptions options = new SelectionOptions();

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            description = "Why, for the listing and the audit log, which keep it. Required with --yes.")
    private String reason = "";

    @Option(
            names = "--repeat",
            paramLabel = "ID.CHECK",
            description =
                    "Search another copy for this erasure, as its command printed it. The selection must be the same, and leaves out later records.")
    private @Nullable String repeated;

    @Option(
            names = "--former-name",
            paramLabel = "NAME",
            description = "Dead letters that name this topic are of the given topics; may be repeated.")
    private List<String> formerNames = new ArrayList<>();

    @Option(
            names = "--foreign-name",
            paramLabel = "NAME",
            description = "Dead letters that name this topic are of another one; may be repeated.")
    private List<String> foreignNames = new ArrayList<>();

    @ArgGroup(exclusive = false)
    private @Nullable RepositoryOptions backup;

    @Mixin
    private ConsentOptions consent = new ConsentOptions();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    /** @param id null for a plan, and if the cluster had none of the records, as is {@code repeat} */
    private record Result(
            @Nullable String id,
            @Nullable String repeat,
            boolean erased,
            long backupRecords,
            long deadLetters,
            List<String> incomplete,
            @Json.Inline PlanText.Plan plan) {}

    /** The command in a session. */
    public TopicErase(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if (reason.isBlank() && consent.isConfirmed()) {
            throw CommandException.usage("--yes needs --reason, which tells others why the records are gone");
        }
        Map<String, Boolean> names = new HashMap<>();
        foreignNames.forEach(name -> names.put(name, false));
        formerNames.forEach(name -> names.put(name, true));
        if (formerNames.stream().anyMatch(foreignNames::contains)) {
            throw CommandException.usage("a name cannot be both a --former-name and a --foreign-name");
        }
        Selection selection = options.parse(System.currentTimeMillis());
        try (RepairTarget target = session.repairTarget(cluster.clientConfig(Map.of()));
                ObjectStore store = backup == null ? null : backup.openStore()) {
            Repository repository =
                    backup == null || store == null ? null : Repository.open(store, backup.passphrase());
            return run(new ErasurePlan(
                    target, options.scope(selection, target.topics()), reason, repository, repeated, names));
        }
    }

    private int run(ErasurePlan plan) {
        Selection selection = plan.selection();
        Terminal terminal = session.terminal();
        if (!output.isJson()) {
            PlanText.printErasure(terminal, selection, plan.findings());
            if (backup != null) {
                terminal.line("The repository has " + PlanText.count(plan.backupRecords(), "record") + " to erase.");
            }
        }
        plan.findings().warnings.forEach(terminal::warn);
        plan.validate();
        ErasurePlan.Applied applied = consent.isConfirmed() ? plan.apply() : null;
        List<String> incomplete = new ArrayList<>(plan.unsearched());
        if (applied != null) {
            applied.fenced()
                    .forEach(id -> incomplete.add(
                            "broker " + id + " is fenced, and may deliver the records until it returns"));
            applied.obstacles().forEach(obstacle -> incomplete.add("the repository is not clean yet: " + obstacle));
        }
        incomplete.forEach(terminal::warn);
        String repeat = applied == null || applied.id() == null ? null : plan.repetition();
        if (output.isJson()) {
            terminal.json(new Result(
                    applied == null ? null : applied.id(),
                    repeat,
                    applied != null,
                    applied == null ? plan.backupRecords() : applied.backupRecords(),
                    applied == null ? 0 : applied.deadLetters(),
                    incomplete,
                    PlanText.json(selection, plan.findings(), List.of())));
        } else if (applied != null) {
            terminal.line("Erased "
                    + PlanText.count(plan.findings().records() + plan.findings().aborted(), "record")
                    + " and " + PlanText.count(applied.deadLetters(), "dead letter") + " in the cluster"
                    + (applied.id() == null ? "" : ", as erasure " + applied.id())
                    + (backup == null ? "" : ", and " + applied.backupRecords() + " in the repository")
                    + ". 'tidemark topic erasures --wait' returns once their bytes are gone.");
            if (repeat != null) {
                terminal.line("A search of another copy needs --repeat " + repeat
                        + ". No cluster keeps that, so note it, as privately as the selection.");
            }
        }
        if (applied == null) {
            terminal.news(
                    "Nothing was changed. To erase these records, their dead letters and the topics' quarantined files"
                            + " for good, pass " + (reason.isBlank() ? "--reason and " : "") + "--yes.");
        }
        return incomplete.isEmpty() ? ExitCode.OK : ExitCode.UNHEALTHY;
    }
}
