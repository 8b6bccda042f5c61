// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.retraction;

import com.google.protobuf.ByteString;
import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Printable;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.RetractionClient;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import io.tidemark.warning.Names;
import io.tidemark.wire.RetractedSpans;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark topic reinstate}. */
@Command(
        name = "reinstate",
        description = "Undo a retraction: make its records visible again.",
        footer = {"", "Example:", "  tidemark topic reinstate 5f0c9a41d2e7"})
public final class TopicReinstate implements Callable<Integer> {
    private final Session session;

    @Parameters(paramLabel = "ID", description = "The retraction, as 'tidemark topic retractions' lists it.")
    private String id = "";

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description =
                    "Only in this topic; may be repeated. Default: all its topics, unless one is a copy of another.")
    private List<String> topics = new ArrayList<>();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    private record Result(
            String id,
            List<String> topics,
            boolean alreadyReinstated,
            Set<String> stillHiddenBy,
            Set<String> groupsPast) {}

    /** The command in a session. */
    public TopicReinstate(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        ClientConfig config = cluster.clientConfig(Map.of());
        try (Admin admin = session.clients().admin(config);
                RetractionClient retractions = new RetractionClient(config)) {
            List<Retraction> all = retractions.list(List.of());
            List<Retraction> rows = chosen(config, admin, Changes.find(all, id, admin, session.terminal()));
            retractions.validate(RetractionChange.RETRACTION_CHANGE_REINSTATE, Changes.keys(rows));
            // A repetition changes nothing, but waits for the brokers.
            Changes.apply(retractions, RetractionChange.RETRACTION_CHANGE_REINSTATE, Changes.keys(rows));
            print(new Result(
                    id,
                    rows.stream().map(Retraction::getTopic).sorted().toList(),
                    rows.stream().allMatch(Retraction::getReinstated),
                    overlapping(rows, all),
                    groupsPast(config, rows)));
        }
        return ExitCode.OK;
    }

    private List<Retraction> chosen(ClientConfig config, Admin admin, List<Retraction> found) {
        if (topics.isEmpty()) {
            List<Retraction> rows = withoutMirrors(config, found);
            Changes.requireNoCopies(rows, admin, "choose with --topic");
            return rows;
        }
        Set<String> unknown = new TreeSet<>(topics);
        found.forEach(row -> unknown.remove(row.getTopic()));
        if (!unknown.isEmpty()) {
            throw CommandException.failed(
                    "retraction " + id + " is not in " + Names.brief(unknown) + ": see 'tidemark topic retractions'");
        }
        List<String> others = found.stream()
                .filter(row -> !row.getReinstated() && !topics.contains(row.getTopic()))
                .map(Retraction::getTopic)
                .toList();
        if (!others.isEmpty()) {
            session.terminal().warn("retraction " + id + " stays in force in " + Names.brief(others));
        }
        return found.stream().filter(row -> topics.contains(row.getTopic())).toList();
    }

    /** After a failback, a mirror topic and its diverged records share a retraction, and only those can be reinstated here. */
    private List<Retraction> withoutMirrors(ClientConfig config, List<Retraction> rows) {
        try (Admin admin = session.clients().admin(config)) {
            Set<String> mirrors = admin
                    .describeTopics(rows.stream().map(Retraction::getTopic).toList())
                    .stream()
                    .filter(topic -> topic.getStatus().getState() == TopicState.TOPIC_STATE_MIRROR)
                    .map(TopicDescription::getName)
                    .collect(Collectors.toCollection(TreeSet::new));
            if (mirrors.isEmpty() || mirrors.size() == rows.size()) {
                return rows;
            }
            session.terminal()
                    .warn("Mirror topics follow their source, so this leaves out " + Names.brief(mirrors) + ".");
            return rows.stream()
                    .filter(row -> !mirrors.contains(row.getTopic()))
                    .toList();
        }
    }

    /** The other retractions that can hide the same records. */
    static Set<String> overlapping(List<Retraction> rows, List<Retraction> all) {
        return all.stream()
                .filter(other -> !other.getReinstated())
                .filter(other -> rows.stream()
                        .anyMatch(row -> !row.getId().equals(other.getId()) && HiddenRecords.overlap(row, other)))
                .map(Retraction::getId)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private Set<String> groupsPast(ClientConfig config, List<Retraction> rows) {
        Set<ByteString> topicIds = rows.stream().map(Retraction::getTopicId).collect(Collectors.toSet());
        GroupPositions positions = GroupPositions.query(session, config, topicIds, session.terminal()::warn);
        Set<String> groups = new TreeSet<>();
        for (Retraction row : rows) {
            for (RetractedSpan span : RetractedSpans.enclosing(row.getSpansList())) {
                positions
                        .readers(
                                new TopicPartition(row.getTopic(), span.getPartition()),
                                mark -> Math.max(span.getStartOffset(), Math.min(mark, span.getEndOffset())))
                        .forEach(reader -> groups.add(reader.group()));
            }
        }
        return groups;
    }

    private void print(Result result) {
        Terminal terminal = session.terminal();
        if (output.isJson()) {
            terminal.json(result);
            return;
        }
        terminal.line("Retraction " + id
                + (result.alreadyReinstated() ? " was already reinstated, and" : " is reinstated, and")
                + " hides nothing in " + Names.brief(result.topics()) + ".");
        if (!result.stillHiddenBy().isEmpty()) {
            terminal.line("Retraction " + Names.brief(result.stillHiddenBy())
                    + " overlaps it, and still hides any records that both selected.");
        }
        terminal.line("Consumers that have passed the records do not go back"
                + (result.groupsPast().isEmpty()
                        ? "."
                        : "; to deliver them to " + Printable.inline(Names.brief(result.groupsPast()))
                                + ", use 'tidemark group reset'."));
    }
}
