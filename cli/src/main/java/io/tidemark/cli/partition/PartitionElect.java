// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.partition;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.ElectionKind;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.PartitionOutcome;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import io.tidemark.wire.ErrorMessages;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "elect",
        description = "Elect the preferred leaders of partitions or, with --unclean, any live replica.")
final class PartitionElect implements Callable<Integer> {
    private final Session session;

    @Parameters(index = "0", arity = "0..1", paramLabel = "TOPIC", description = "Topic.")
    private String topic = "";

    @Parameters(index = "1..*", paramLabel = "PARTITION", description = "Partition numbers. Default: all.")
    private List<Integer> partitions = new ArrayList<>();

    @Option(
            names = "--unclean",
            description = "Elect a live replica even if it lacks acknowledged records, which are then lost.")
    private boolean unclean;

    @Option(names = "--all", description = "Elect the preferred leaders of all topics.")
    private boolean all;

    @Mixin
    private ConsentOptions consent = new ConsentOptions();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    PartitionElect(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if (all != topic.isEmpty()) {
            throw CommandException.usage("specify either a TOPIC or --all");
        }
        if (all && unclean) {
            throw CommandException.usage("--unclean can lose records, so it requires a TOPIC instead of --all");
        }
        String plan = unclean
                ? "elect leaders of " + topic + " that may lack acknowledged records"
                : "elect the preferred leaders of " + (all ? "all topics" : topic);
        if ((unclean || consent.isDryRun()) && !consent.isGiven(session.terminal(), plan)) {
            return ExitCode.OK;
        }
        ElectionKind kind = unclean ? ElectionKind.ELECTION_KIND_UNCLEAN : ElectionKind.ELECTION_KIND_PREFERRED;
        Map<TopicPartition, PartitionOutcome> outcomes = new LinkedHashMap<>();
        try (Admin admin = session.clients().admin(cluster.clientConfig(Map.of()))) {
            Map<String, List<Integer>> wanted = all ? notOnPreferredLeader(admin) : Map.of(topic, partitions);
            wanted.forEach((name, numbers) -> admin.electLeaders(kind, name, numbers)
                    .forEach(outcome -> outcomes.put(new TopicPartition(name, outcome.getPartition()), outcome)));
        }
        print(outcomes);
        return outcomes.values().stream().allMatch(outcome -> isGood(outcome.getError()))
                ? ExitCode.OK
                : ExitCode.ERROR;
    }

    private static Map<String, List<Integer>> notOnPreferredLeader(Admin admin) {
        Map<String, List<Integer>> found = new TreeMap<>();
        for (TopicDescription each : admin.describeTopics(List.of())) {
            for (PartitionRecord partition : each.getPartitionsList()) {
                if (partition.getLeader() != partition.getReplicas(0)) {
                    found.computeIfAbsent(each.getName(), unused -> new ArrayList<>())
                            .add(partition.getPartition());
                }
            }
        }
        return found;
    }

    private static boolean isGood(ErrorCode error) {
        return error == ErrorCode.ERROR_CODE_UNSPECIFIED || error == ErrorCode.ERROR_CODE_ELECTION_NOT_NEEDED;
    }

    private void print(Map<TopicPartition, PartitionOutcome> outcomes) {
        if (output.isJson()) {
            List<Elected> elected = new ArrayList<>();
            outcomes.forEach((name, outcome) -> elected.add(new Elected(
                    name.partition(),
                    outcome.getRecord().getLeader(),
                    outcome.getError().name().replace("ERROR_CODE_", ""),
                    name.topic())));
            session.terminal().json(Map.of("partitions", elected));
        } else if (all && outcomes.isEmpty()) {
            session.terminal().line("Every partition is led by its preferred leader.");
        } else {
            outcomes.forEach((name, outcome) -> session.terminal().line(name + ": " + words(outcome)));
        }
    }

    private record Elected(int partition, int leader, String error, String topic) {}

    private static String words(PartitionOutcome outcome) {
        return switch (outcome.getError()) {
            case ERROR_CODE_UNSPECIFIED -> "led by " + outcome.getRecord().getLeader();
            case ERROR_CODE_ELECTION_NOT_NEEDED -> "nothing to do";
            case ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION -> "there is no such partition";
            case ERROR_CODE_ELIGIBLE_LEADERS_NOT_AVAILABLE -> "unchanged: the replica to elect is down or not eligible";
            default -> ErrorMessages.of(outcome.getError());
        };
    }
}
