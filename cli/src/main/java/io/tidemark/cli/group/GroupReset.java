// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.group;

import io.tidemark.cli.offset.LogRanges;
import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Printable;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Table;
import io.tidemark.cli.topic.KnownPartitions;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.OffsetGap;
import io.tidemark.v1.OffsetToCommit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "reset",
        description =
                "Set the committed offsets of an empty group. A share group delivers all records from there again, even finished ones."
                        + " Prints a preview; pass --yes to apply it.",
        footer = {
            "",
            "Examples:",
            "  tidemark group reset billing --topic orders --to 2026-01-31T12:00:00Z",
            "  tidemark group reset billing --topic orders --partition 2 --to -100 --yes",
            "  tidemark group reset billing --from-file offsets.csv --yes",
            "",
            "The file is CSV with one row per partition: TOPIC,PARTITION,OFFSET."
        })
final class GroupReset implements Callable<Integer> {
    private final Session session;

    @Parameters(paramLabel = "GROUP", description = "Group; created if it does not exist.")
    private String groupId = "";

    @Option(names = "--topic", paramLabel = "NAME", description = "Topic.")
    private @Nullable String topic;

    @Option(names = "--partition", paramLabel = "N", description = "This partition only. Default: all.")
    private @Nullable Integer partition;

    @Option(
            names = "--to",
            paramLabel = "WHERE",
            description =
                    "earliest, latest, an offset, a time like 2026-01-31T12:00:00Z or -1h, or +N or -N records from the"
                            + " committed offset. Clamped to the log's range.")
    private @Nullable String to;

    @Option(
            names = "--from-file",
            paramLabel = "FILE",
            description = "Read the offsets from a CSV file. --topic and --partition filter its rows.")
    private @Nullable Path file;

    @Option(names = "--share", description = "If the group does not exist, create it as a share group.")
    private boolean share;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private ConsentOptions consent = new ConsentOptions();

    GroupReset(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws IOException {
        ClientConfig config = cluster.clientConfig(Map.of());
        try (GroupAdmin admin = session.clients().groups(config)) {
            Map<TopicPartition, Long> before = committed(admin);
            Map<TopicPartition, Long> after = file != null ? fromFile(config, file) : fromTarget(config, before);
            Table table = new Table("PARTITION", "COMMITTED", "NEW");
            after.forEach((each, offset) -> table.row(each, before.getOrDefault(each, -1L), offset));
            table.print(session.terminal());
            if (consent.isGiven(
                    session.terminal(), "set " + after.size() + " offsets of group " + Printable.inline(groupId))) {
                apply(admin, after);
                session.terminal().line("Set " + after.size() + " offsets of group " + Printable.inline(groupId) + ".");
            }
        }
        return ExitCode.OK;
    }

    /** A plain commit resets an existing group of either type. */
    private void apply(GroupAdmin admin, Map<TopicPartition, Long> after) {
        if (share) {
            List<OffsetToCommit> starts = new ArrayList<>();
            after.forEach((each, offset) -> starts.add(OffsetToCommit.newBuilder()
                    .setTopic(each.topic())
                    .setPartition(each.partition())
                    .setOffset(offset)
                    .build()));
            admin.alterShareGroupOffsets(groupId, starts);
        } else {
            Map<TopicPartition, OffsetAndMetadata> offsets = new LinkedHashMap<>();
            after.forEach((each, offset) -> offsets.put(each, new OffsetAndMetadata(offset)));
            admin.alterGroupOffsets(groupId, offsets);
        }
    }

    private Map<TopicPartition, Long> committed(GroupAdmin admin) {
        Map<TopicPartition, Long> committed = new LinkedHashMap<>();
        try {
            for (CommittedOffset offset : admin.describeGroup(groupId).getOffsetsList()) {
                committed.put(new TopicPartition(offset.getTopic(), offset.getPartition()), offset.getOffset());
            }
        } catch (TidemarkException e) {
            if (e.code() != ErrorCode.ERROR_CODE_GROUP_NOT_FOUND) {
                throw e;
            }
        }
        return committed;
    }

    private Map<TopicPartition, Long> fromTarget(ClientConfig config, Map<TopicPartition, Long> before) {
        String name = topic;
        String where = to;
        if (name == null || where == null) {
            throw CommandException.usage("pass --topic and --to, or --from-file");
        }

        try (Consumer consumer = session.clients().consumer(config)) {
            List<TopicPartition> partitions = consumer.partitionsFor(name).stream()
                    .filter(each -> partition == null || each.partition() == partition)
                    .toList();
            if (partitions.isEmpty()) {
                throw CommandException.failed("topic " + name + " has no partition " + partition);
            }
            return new TreeMap<>(ResetTarget.offsets(
                    where, consumer, partitions, before, () -> gaps(config, name), session.terminal()));
        }
    }

    private List<OffsetGap> gaps(ClientConfig config, String name) {
        try (Admin admin = session.clients().admin(config)) {
            return admin.describeTopics(List.of(name)).get(0).getStatus().getGapsList();
        }
    }

    private Map<TopicPartition, Long> fromFile(ClientConfig config, Path path) throws IOException {
        if (to != null) {
            throw CommandException.usage("--to cannot be combined with --from-file");
        }
        Map<TopicPartition, OffsetsFile.Entry> entries = OffsetsFile.read(path, groupId);
        boolean filtered = entries.keySet()
                .removeIf(each -> (topic != null && !each.topic().equals(topic))
                        || (partition != null && each.partition() != partition));
        if (entries.isEmpty()) {
            session.terminal().warn(path + " has no offsets" + (filtered ? " that match --topic and --partition" : ""));
            return Map.of();
        }
        try (Admin admin = session.clients().admin(config);
                Consumer consumer = session.clients().consumer(config)) {
            KnownPartitions known = new KnownPartitions(admin);
            entries.forEach((each, entry) -> known.require(each, entry.location()));
            return LogRanges.of(consumer, entries.keySet())
                    .clamp(each -> Objects.requireNonNull(entries.get(each)).offset(), session.terminal());
        }
    }
}
