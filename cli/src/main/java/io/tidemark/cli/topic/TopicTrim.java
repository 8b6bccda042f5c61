// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.ReplicaDescription;
import io.tidemark.v1.TopicDescription;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "trim",
        description = "Delete records from the beginning of a topic's partitions.",
        footer = {"", "Example:", "  tidemark topic trim orders --partition 0 --before 1000 --yes"})
final class TopicTrim implements Callable<Integer> {
    private static final long ALL = -1;

    private final Session session;

    @Parameters(paramLabel = "NAME", description = "Topic.")
    private String name = "";

    @Option(
            names = "--partition",
            split = ",",
            paramLabel = "N",
            description = "Partition numbers; may be repeated. Default: all.")
    private List<Integer> numbers = new ArrayList<>();

    @ArgGroup(multiplicity = "1")
    private Bound bound = new Bound();

    @Mixin
    private ConsentOptions consent = new ConsentOptions();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    /** Up to where. */
    static final class Bound {
        @Option(names = "--before", paramLabel = "OFFSET", description = "Delete records below this offset.")
        private long beforeOffset = ALL;

        @Option(names = "--all", description = "Delete all committed records.")
        private boolean all;
    }

    TopicTrim(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if (!bound.all && bound.beforeOffset < 0) {
            throw CommandException.usage("--before must be an offset of 0 or more; pass --all to delete every record");
        }
        try (Admin admin = session.clients().admin(cluster.clientConfig(Map.of()))) {
            TopicDescription topic = TopicText.requireFound(admin.describeTopics(List.of(name)));
            numbers.forEach(number -> TopicText.requirePartition(topic, number));
            int count = topic.getPartitionsCount();
            Map<TopicPartition, Long> beforeOffsets = new LinkedHashMap<>();
            (numbers.isEmpty() ? IntStream.range(0, count).boxed().toList() : numbers)
                    .forEach(number -> beforeOffsets.put(new TopicPartition(name, number), bound.beforeOffset));
            if (consent.isGiven(session.terminal(), plan(beforeOffsets))) {
                Map<TopicPartition, ReplicaDescription> before = bound.all
                        ? LeaderLogs.query(
                                admin, admin.describeCluster().getBrokersList(), List.of(topic), session.terminal())
                        : Map.of();
                Map<TopicPartition, Long> starts = admin.deleteRecords(beforeOffsets);
                tell(starts);
                requireAllDeleted(starts, before);
            }
        }
        return ExitCode.OK;
    }

    /** A leader stops a deletion of all records at an open transaction, and reports no error. */
    private static void requireAllDeleted(
            Map<TopicPartition, Long> starts, Map<TopicPartition, ReplicaDescription> before) {
        List<String> held = new ArrayList<>();
        starts.forEach((partition, start) -> {
            ReplicaDescription log = before.get(partition);
            if (log != null && start < log.getHighWatermark()) {
                held.add(partition + " from offset " + start);
            }
        });
        if (!held.isEmpty()) {
            throw CommandException.failed("an open transaction keeps the records of " + String.join(", ", held)
                    + "; wait for it to end, or find it with 'tidemark transaction list --older-than 0' and run"
                    + " 'tidemark transaction abort ID'. Then trim again");
        }
    }

    private String plan(Map<TopicPartition, Long> beforeOffsets) {
        return "delete " + (bound.all ? "all committed records" : "the records below offset " + bound.beforeOffset)
                + " of " + beforeOffsets.keySet();
    }

    private void tell(Map<TopicPartition, Long> starts) {
        if (!output.isJson()) {
            starts.forEach(
                    (partition, start) -> session.terminal().line(partition + " now begins at offset " + start + "."));
            return;
        }
        List<Trimmed> partitions = new ArrayList<>();
        starts.forEach((each, start) -> partitions.add(new Trimmed(each.topic(), each.partition(), start)));
        session.terminal().json(Map.of("partitions", partitions));
    }

    private record Trimmed(String topic, int partition, long logStartOffset) {}
}
