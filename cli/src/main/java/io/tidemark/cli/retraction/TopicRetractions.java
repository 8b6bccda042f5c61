// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.retraction;

import com.google.protobuf.ByteString;
import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Json;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.PlanWarnings;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Table;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.ErasureProof;
import io.tidemark.client.admin.RetractionClient;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.repair.LaggingCopies;
import io.tidemark.repair.LogStarts;
import io.tidemark.repair.Producers;
import io.tidemark.text.Times;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicListing;
import io.tidemark.wire.RetractionParts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark topic retractions}. */
@Command(
        name = "retractions",
        description = "List retractions, oldest first.",
        footer = {"", "Examples:", "  tidemark topic retractions orders -o wide", "  tidemark topic retractions --prune"
        })
public final class TopicRetractions implements Callable<Integer> {
    private final Session session;

    @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "Only those of this topic. Default: all.")
    private @Nullable String topic;

    @Option(
            names = "--prune",
            description = "First remove those whose records every replica, and the tier, has deleted.")
    private boolean prune;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    private record Result(
            List<Row> retractions, @Json.OmitNull @Nullable List<Row> pruned, List<PlanWarnings.Entry> findings) {}

    private record Row(
            String id,
            String topic,
            String state,
            long records,
            long timeMs,
            String author,
            String reason,
            @Nullable Long reinstatedMs,
            @Nullable String reinstatedBy,
            List<Span> spans) {
        static Row of(Retraction row) {
            boolean isOver = row.getReinstated();
            return new Row(
                    row.getId(),
                    row.getTopic(),
                    isOver ? "reinstated" : row.getErased() ? "erased" : "retracted",
                    row.getRecordCount(),
                    row.getTimeMs(),
                    row.getAuthor(),
                    row.getReason(),
                    isOver ? row.getReinstatedMs() : null,
                    isOver ? row.getReinstatedBy() : null,
                    row.getSpansList().stream().map(Span::of).toList());
        }
    }

    /** The producer is an id, "none" or "any". A scattered span hides only some of its offsets. */
    private record Span(
            int partition, long firstOffset, long lastOffset, String producer, long arrivedUntilMs, boolean scattered) {
        static Span of(RetractedSpan span) {
            return new Span(
                    span.getPartition(),
                    span.getStartOffset(),
                    span.getEndOffset() - 1,
                    span.hasProducerId() ? Producers.label(span.getProducerId()) : "any",
                    span.getArrivedUntilMs(),
                    !span.hasProducerId() && !span.getOffsets().isEmpty());
        }
    }

    /** The command in a session. */
    public TopicRetractions(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        ClientConfig config = cluster.clientConfig(Map.of());
        try (Admin admin = session.clients().admin(config);
                RetractionClient retractions = new RetractionClient(config)) {
            List<ByteString> topicIds = topic == null
                    ? List.of()
                    : admin.describeTopics(List.of(topic)).stream()
                            .map(TopicDescription::getTopicId)
                            .toList();
            List<Retraction> rows = new ArrayList<>(retractions.list(topicIds));
            rows.sort(Comparator.comparingLong(Retraction::getTimeMs)
                    .thenComparing(Retraction::getId)
                    .thenComparing(Retraction::getTopic));
            LogStarts starts = new LogStarts();
            List<Retraction> pruned = prune && !rows.isEmpty()
                    ? starts.prune(admin, retractions, withoutPending(admin, rows), session.terminal())
                    : List.of();
            rows.removeAll(Set.copyOf(pruned));
            Set<ByteString> deleted = admin.listDeletedTopics().stream()
                    .map(TopicListing::getTopicId)
                    .collect(Collectors.toSet());
            rows.removeIf(row -> deleted.contains(row.getTopicId()));
            List<PlanWarning> lagging = LaggingCopies.of(admin, rows);
            print(
                    RetractionParts.joined(rows).stream().map(Row::of).toList(),
                    RetractionParts.joined(pruned).stream().map(Row::of).toList(),
                    lagging);
            PlanWarnings.print(session.terminal(), lagging);
            return starts.isComplete() ? ExitCode.OK : ExitCode.UNHEALTHY;
        }
    }

    /** A pruned erasure is no longer listed, so it must not be pending anywhere. */
    private static List<Retraction> withoutPending(Admin admin, List<Retraction> rows) {
        if (rows.stream().noneMatch(Retraction::getErased)) {
            return rows;
        }
        ErasureProof proof = ErasureProof.of(admin);
        return rows.stream()
                .filter(row -> !row.getErased() || proof.isClean(row))
                .toList();
    }

    private void print(List<Row> rows, List<Row> pruned, List<PlanWarning> lagging) {
        Terminal terminal = session.terminal();
        if (output.isJson()) {
            terminal.json(new Result(rows, prune ? pruned : null, PlanWarnings.entries(lagging)));
            return;
        }
        pruned.forEach(row -> terminal.line("Pruned retraction " + row.id() + " of " + row.topic() + "."));
        if (prune && pruned.isEmpty()) {
            terminal.line("No retraction can be pruned.");
        }
        Table table = new Table("ID", "TOPIC", "STATE", "RECORDS", "TIME", "AUTHOR", "REASON");
        rows.forEach(row -> table.row(
                row.id(),
                row.topic(),
                row.state(),
                row.records(),
                Times.format(row.timeMs()),
                row.author(),
                row.reason()));
        table.print(terminal);
        if (output.isWide()) {
            Table spans = new Table("ID", "PARTITION", "OFFSETS", "PRODUCER");
            rows.forEach(row -> row.spans()
                    .forEach(span -> spans.row(
                            row.id(),
                            row.topic() + "-" + span.partition(),
                            (span.scattered() ? "some of " : "") + span.firstOffset() + "-" + span.lastOffset(),
                            span.producer())));
            terminal.line("");
            spans.print(terminal);
        }
    }
}
