// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.retraction;

import com.google.protobuf.ByteString;
import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Json;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.PlanWarnings;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.RetractionClient;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.v1.DescribeBackupsResponse;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import io.tidemark.warning.Names;
import io.tidemark.wire.RetractedSpans;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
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
    private static final int ID_CHARS = 12;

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
        String id = UUID.randomUUID().toString().replace("-", "").substring(0, ID_CHARS);
        try (Admin admin = session.clients().admin(config);
                RetractionClient retractions = new RetractionClient(config);
                LogScanner scanner = new LogScanner(config, session.terminal()::progress)) {
            List<TransferPartition> partitions = options.partitions(admin.describeTopics(List.of()));
            Set<ByteString> topicIds =
                    partitions.stream().map(TransferPartition::topicId).collect(Collectors.toSet());
            // The search can take long, so a refusal of the topics or the user comes first.
            retractions.validate(
                    RetractionChange.RETRACTION_CHANGE_RETRACT,
                    topicIds.stream().map(topic -> trial(id, topic)).toList());
            List<String> warnings = new ArrayList<>();
            GroupPositions groups = GroupPositions.query(session, config, topicIds, warnings::add);
            Findings findings = new Survey(
                            admin, scanner, partitions, selection, retractions.list(List.of()), options.allowsPartial())
                    .run(groups, false);
            findings.warnings.addAll(warnings);
            requireChange(selection, partitions, findings);
            Map<ByteString, String> names = partitions.stream()
                    .collect(Collectors.toMap(
                            TransferPartition::topicId, TransferPartition::topic, (first, same) -> first));
            return finish(
                    retractions,
                    selection,
                    findings,
                    findings.rows(partitions, id, reason),
                    LaggingCopies.recorded(admin),
                    names);
        }
    }

    private static Retraction trial(String id, ByteString topicId) {
        return Retraction.newBuilder()
                .setId(id)
                .setTopicId(topicId)
                .addSpans(RetractedSpan.newBuilder().setEndOffset(1))
                .build();
    }

    static void requireChange(Selection selection, List<TransferPartition> partitions, Findings findings) {
        if (findings.counts.isEmpty()) {
            throw PlanText.nothingMatches(selection, partitions, findings);
        } else if (findings.hasTooManySpans()) {
            throw CommandException.failed(
                    "the selection needs more than " + RetractedSpans.SPANS_MAX
                            + " spans, the limit of one retraction, so nothing was changed; select fewer topics or producers at a time");
        } else if (findings.alreadyHidden() == findings.records() + findings.aborted()) {
            throw CommandException.failed("retraction " + Names.brief(findings.hiddenBy)
                    + " already hides every record that was found, so nothing was changed; "
                    + (findings.blocked.isEmpty()
                            ? "see 'tidemark topic retractions'"
                            : findings.doubts.get(0).getMessage()));
        }
    }

    private int finish(
            RetractionClient retractions,
            Selection selection,
            Findings findings,
            List<Retraction> rows,
            DescribeBackupsResponse recorded,
            Map<ByteString, String> names) {
        findings.others.addAll(LaggingCopies.mirrors(recorded, names));
        Terminal terminal = session.terminal();
        String id = rows.get(0).getId();
        if (!output.isJson()) {
            terminal.line("Records " + selection.describe() + ":");
            PlanText.printPartitions(terminal, findings);
            PlanText.printClients(terminal, findings, "retraction");
        }
        boolean isRefused = !options.allowsPartial() && !findings.doubts.isEmpty();
        if (output.isJson() && isRefused) {
            terminal.json(new Result(null, false, PlanText.json(selection, findings, List.of())));
        }
        PlanWarnings.print(terminal, findings.others);
        PlanText.requireWhole(terminal, findings, options.allowsPartial());
        retractions.validate(RetractionChange.RETRACTION_CHANGE_RETRACT, rows);
        boolean isRetracted = consent.isConfirmed();
        List<PlanWarning> lagging = new ArrayList<>();
        if (isRetracted) {
            lagging.addAll(LaggingCopies.brokers(
                    Changes.apply(retractions, RetractionChange.RETRACTION_CHANGE_RETRACT, rows)));
            lagging.addAll(LaggingCopies.backups(
                    recorded,
                    names,
                    rows.stream().collect(Collectors.toMap(Retraction::getTopicId, row -> Long.MAX_VALUE))));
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
