// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Table;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.ReplicaDescription;
import io.tidemark.v1.TopicDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "offsets",
        description =
                "Print the start offset, end offset (high watermark), size and last stable offset of each partition on"
                        + " its leader. Exits with 3 if a leader is unavailable.",
        footer = {"", "Example:", "  tidemark topic offsets orders"})
final class TopicOffsets implements Callable<Integer> {
    private final Session session;

    @Parameters(paramLabel = "NAME", arity = "0..*", description = "Topics. Default: all.")
    private List<String> names = new ArrayList<>();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    TopicOffsets(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        List<Row> rows = new ArrayList<>();
        try (Admin admin = session.clients().admin(cluster.clientConfig(Map.of()))) {
            List<TopicDescription> topics = admin.describeTopics(names);
            topics.forEach(TopicText::requireFound);
            Map<TopicPartition, ReplicaDescription> logs =
                    LeaderLogs.query(admin, admin.describeCluster().getBrokersList(), topics, session.terminal());
            for (TopicDescription topic : topics) {
                for (PartitionRecord partition : topic.getPartitionsList()) {
                    TopicPartition name = new TopicPartition(topic.getName(), partition.getPartition());
                    rows.add(Row.of(name, partition.getLeader(), logs.get(name)));
                }
            }
        }
        if (output.isJson()) {
            session.terminal().json(Map.of("partitions", rows));
        } else {
            Table table = new Table("TOPIC", "PARTITION", "LEADER", "START", "END", "BYTES", "STABLE");
            rows.forEach(row -> table.row(
                    row.topic(),
                    row.partition(),
                    row.leader() < 0 ? "none" : row.leader(),
                    Objects.toString(row.logStartOffset(), "-"),
                    Objects.toString(row.highWatermark(), "-"),
                    Objects.toString(row.sizeBytes(), "-"),
                    Objects.toString(row.lastStableOffset(), "-")));
            table.print(session.terminal());
        }
        return rows.stream().allMatch(row -> row.highWatermark() != null) ? ExitCode.OK : ExitCode.UNHEALTHY;
    }

    private record Row(
            String topic,
            int partition,
            int leader,
            @Nullable Long logStartOffset,
            @Nullable Long highWatermark,
            @Nullable Long sizeBytes,
            @Nullable Long lastStableOffset) {
        static Row of(TopicPartition name, int leader, @Nullable ReplicaDescription log) {
            if (log == null) {
                return new Row(name.topic(), name.partition(), leader, null, null, null, null);
            }
            return new Row(
                    name.topic(),
                    name.partition(),
                    leader,
                    log.getLogStartOffset(),
                    log.getHighWatermark(),
                    log.hasSizeBytes() ? log.getSizeBytes() : null,
                    log.getLastStableOffset());
        }
    }
}
