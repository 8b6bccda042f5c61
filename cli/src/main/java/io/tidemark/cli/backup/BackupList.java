// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Gap;
import io.tidemark.backup.catalog.GapText;
import io.tidemark.backup.catalog.MissedTopic;
import io.tidemark.backup.catalog.PossibleLoss;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Table;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.warning.Names;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "list",
        description =
                "Show the restorable time windows and the gaps of each topic. Needs no cluster. Exits with 3 if it finds that objects are missing or archived, or a --topic pattern matches nothing.",
        footer = {"", "Example:", "  tidemark backup list --repo /mnt/backup"})
final class BackupList implements Callable<Integer> {
    private final Session session;

    @Mixin
    private SnapshotOptions snapshot = new SnapshotOptions();

    @Mixin
    private TopicFilter selection = new TopicFilter();

    @Mixin
    private OutputOptions output = new OutputOptions();

    record Listing(
            UUID repositoryId,
            String clusterId,
            boolean encrypted,
            long commit,
            List<Window> windows,
            List<Topic> topics) {}

    record Topic(
            String name, UUID topicId, String state, int partitionCount, List<Window> windows, List<Log> timelines) {}

    record Log(
            int timeline,
            int partition,
            long startOffset,
            long endOffset,
            long approximateEndOffset,
            List<Gap> gaps,
            List<PossibleLoss> possibleLosses) {}

    BackupList(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        Pattern filter = selection.pattern();
        try (ObjectStore store = snapshot.openStore(session.terminal())) {
            Repository repository = snapshot.open(store);
            Catalog catalog = repository.catalog();
            List<TopicHistory> topics = catalog.topics().stream()
                    .filter(topic ->
                            filter == null || filter.matcher(topic.name()).matches())
                    .toList();
            Repository.Unavailable unavailable = repository.findUnavailableObjects();
            List<String> missing = unavailable.missing();
            Listing listing = new Listing(
                    repository.id(),
                    repository.clusterId(),
                    repository.isEncrypted(),
                    repository.state().commit(),
                    PossibleLoss.without(filter == null ? catalog.windows() : catalog.windows(topics), catalog, topics),
                    topics.stream().map(topic -> describe(catalog, topic)).toList());
            if (output.isJson()) {
                session.terminal().json(listing);
            } else {
                print(listing, catalog, session.terminal());
            }
            if (!missing.isEmpty()) {
                session.terminal()
                        .warn("Not all of these times are restorable: the store has lost "
                                + BackupText.count(missing.size(), "object") + ", such as " + missing.get(0)
                                + ". Run 'tidemark backup verify' to list the lost offsets.");
            }
            unavailable.archived().ifPresent(session.terminal()::warn);
            List<Pattern> unmatched = selection.patterns().stream()
                    .filter(pattern -> topics.stream().map(TopicHistory::name).noneMatch(pattern.asMatchPredicate()))
                    .toList();
            unmatched.forEach(pattern ->
                    session.terminal().warn("The backup has no topic whose whole name matches " + pattern + "."));
            return missing.isEmpty() && unavailable.archived().isEmpty() && unmatched.isEmpty()
                    ? ExitCode.OK
                    : ExitCode.UNHEALTHY;
        }
    }

    private static Topic describe(Catalog catalog, TopicHistory topic) {
        String state = topic.isActive() ? "active" : topic.latest().deleted() ? "deleted" : "excluded";
        List<Log> logs = catalog.timelines(topic).stream()
                .map(log -> new Log(
                        log.id(),
                        log.partition(),
                        log.startOffset(),
                        log.endOffset(),
                        log.approximateEndOffset(),
                        log.gaps(),
                        PossibleLoss.of(log)))
                .toList();
        return new Topic(
                topic.name(),
                topic.id(),
                state,
                topic.latest().settings().partitionCount(),
                PossibleLoss.without(catalog.windows(topic), catalog, List.of(topic)),
                logs);
    }

    private void print(Listing listing, Catalog catalog, Terminal terminal) {
        terminal.line("Cluster " + listing.clusterId() + ", commit " + listing.commit()
                + (listing.encrypted() ? ", encrypted" : ", not encrypted"));
        if (listing.topics().isEmpty()) {
            terminal.line(selection.pattern() == null ? "No topics have been backed up." : "No topic matches --topic.");
            return;
        }
        Table table = new Table("TOPIC", "STATE", "PARTITIONS", "RESTORABLE");
        for (Topic topic : listing.topics()) {
            windows(topic.windows())
                    .forEach(window -> table.row(topic.name(), topic.state(), topic.partitionCount(), window));
        }
        table.print(terminal);
        windows(listing.windows()).forEach(window -> terminal.line("Restorable together: " + window));
        for (Topic topic : listing.topics()) {
            TopicHistory history = catalog.topic(topic.topicId()).orElseThrow();
            topic.timelines().forEach(log -> printDetails(history, log, terminal));
            printPossibleLosses(topic, terminal);
        }
        Pattern filter = selection.pattern();
        catalog.missed().stream()
                .filter(missed -> missed.cause() == MissedTopic.Cause.DELETED)
                .filter(missed -> missed.names().stream()
                        .anyMatch(name -> filter == null || filter.matcher(name).matches()))
                .forEach(missed ->
                        terminal.line("Missing: topic " + missed.names().get(0) + " existed from "
                                + BackupText.window(missed.times()) + ", and was deleted before a backup read it"));
    }

    private void printDetails(TopicHistory topic, Log log, Terminal terminal) {
        String name = topic.name() + "-" + log.partition();
        if (output.isWide()) {
            terminal.line("Timeline " + log.timeline() + ": " + name + " of topic " + topic.id() + ", "
                    + (log.startOffset() == log.endOffset()
                            ? "empty"
                            : BackupText.offsets(log.startOffset(), log.endOffset())));
        }
        if (log.approximateEndOffset() > log.startOffset()) {
            terminal.line(
                    "Note: " + name + " has approximate arrival times below offset " + log.approximateEndOffset());
        }
        for (Gap gap : log.gaps()) {
            terminal.line("Gap: " + name + ", " + BackupText.offsets(gap.startOffset(), gap.endOffset()) + " were "
                    + GapText.fate(gap, topic));
        }
    }

    /** The partitions of a topic share one line for each event. */
    private static void printPossibleLosses(Topic topic, Terminal terminal) {
        Map<PossibleLoss, List<String>> partitions = new LinkedHashMap<>();
        Map<PossibleLoss, Long> firstMs = new HashMap<>();
        for (Log log : topic.timelines()) {
            for (PossibleLoss loss : log.possibleLosses()) {
                PossibleLoss event = new PossibleLoss(
                        loss.cause(), new Window(0, loss.times().lastMs()));
                partitions
                        .computeIfAbsent(event, unused -> new ArrayList<>())
                        .add(topic.name() + "-" + log.partition());
                firstMs.merge(event, loss.times().firstMs(), Math::min);
            }
        }
        partitions.forEach(
                (event, names) -> terminal.line("Possible loss: " + Names.brief(names) + " may lack records from "
                        + BackupText.window(new Window(
                                firstMs.getOrDefault(event, 0L), event.times().lastMs()))
                        + ", which the cluster lost in " + event.cause().text() + " before the backup read them"));
    }

    private static List<String> windows(List<Window> windows) {
        return windows.isEmpty()
                ? List.of("none")
                : windows.stream().map(BackupText::window).toList();
    }
}
