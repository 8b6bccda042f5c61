// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.record;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.cli.backup.RepositoryOptions;
import io.tidemark.cli.offset.LastRecords;
import io.tidemark.cli.offset.LogRanges;
import io.tidemark.cli.offset.Position;
import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.GracefulStop;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.RegistryOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.cli.terminal.TimeArgument;
import io.tidemark.cli.terminal.Units;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.consumer.RebalanceListener;
import io.tidemark.client.consumer.ShareConsumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.IsolationLevel;
import io.tidemark.console.schema.RecordDecoder;
import io.tidemark.repair.BackupRecords;
import io.tidemark.repair.RetractedRecords;
import io.tidemark.v1.ErrorCode;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark consume}: prints each record's value and a newline. */
@Command(
        name = "consume",
        description =
                "Print record values, one per line. Stops at the current end of the topic unless --follow is given.",
        footer = {
            "",
            "Examples:",
            "  tidemark consume orders > orders.csv",
            "  tidemark consume orders --partition 2 --from 1000 --max 10 -o json",
            "  tidemark consume orders --last 10 --follow",
            "  tidemark consume orders --schema-registry http://localhost:8081",
            "  tidemark consume --retracted 5f0c9a41d2e7 -o json",
            "  tidemark consume orders --repo /mnt/backup --from 2026-01-27T00:00Z --to-time 2026-01-28T00:00Z",
            "  tidemark consume jobs --share workers --max 100",
            "  tidemark consume orders --from 2026-01-31T12:00:00Z -o json"
        })
public final class Consume implements Callable<Integer> {
    private static final Duration POLL = Duration.ofMillis(500);
    private static final int OUT_BUFFER_SIZE = 1 << 16;
    private static final int GROUP_POLL_RECORDS = 500;

    private final Session session;

    @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "Topic to read. Optional only with --retracted.")
    private String topic = "";

    @Option(
            names = "--from",
            paramLabel = "earliest|latest|OFFSET|TIME",
            description =
                    "Where to start. A time, such as 2026-01-31T12:00Z or -1h, selects the first record at or after it"
                            + " and is UTC unless it has an offset. Default: earliest.")
    private @Nullable String from;

    @Option(names = "--before", paramLabel = "OFFSET", description = "Stop before this offset in each partition.")
    private @Nullable Long before;

    @Option(names = "--last", paramLabel = "N", description = "Start at the last N records of each partition.")
    private @Nullable Integer last;

    @Option(names = "--partition", paramLabel = "N", description = "Read this partition only. Default: all.")
    private @Nullable Integer partition;

    @Option(names = "--max", paramLabel = "N", description = "Stop after this many records.")
    private long maxRecords = Long.MAX_VALUE;

    @Option(names = "--follow", description = "Keep waiting for new records until interrupted.")
    private boolean follow;

    @Option(
            names = "--key-separator",
            paramLabel = "TEXT",
            description = "Print each record's key and this text before the value. Default: no key.")
    private @Nullable String keySeparator;

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description =
                    "Read as a member of this group, from its committed offsets, and commit what was printed. Runs"
                            + " until interrupted or until --max is reached.")
    private @Nullable String group;

    @Option(
            names = "--share",
            paramLabel = "GROUP",
            arity = "0..1",
            description =
                    "Read as a member of this share group, or of the one in --group, and accept what was printed. The"
                            + " group's configs set its start and isolation level. Runs until interrupted or until --max is reached.")
    private @Nullable String share;

    @Option(
            names = "--isolation-level",
            paramLabel = "LEVEL",
            description = "read_committed waits for open transactions and skips aborted ones; read_uncommitted prints"
                    + " their records too. Default: read_committed.")
    private @Nullable IsolationLevel isolation;

    @Option(
            names = "--transaction-wait",
            paramLabel = "DURATION",
            converter = Units.SecondsAsMillis.class,
            description =
                    "How long to wait for the transactions that were open at the start. The command then prints the"
                            + " records before them and exits with 3. Default: 90s.")
    private long transactionWaitMs = 90_000;

    @Option(
            names = "--retracted",
            paramLabel = "ID",
            description = "Print only the committed records that this retraction hides.")
    private @Nullable String retracted;

    @ArgGroup(exclusive = false)
    private @Nullable RepositoryOptions backup;

    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            description = "With --repo, which reads a backup instead of a cluster: only the records that had arrived or"
                    + " committed by this time. Default: all.")
    private @Nullable String toTime;

    @Mixin
    private RegistryOptions registry = new RegistryOptions();

    private RecordDecoder decoder = RecordDecoder.NONE;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    /** The command in a session. */
    public Consume(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws IOException {
        Position start = Position.parse("--from", from == null ? "earliest" : from);
        checkLast();
        checkBefore();
        decoder = registry.decoder();
        if (maxRecords < 0) {
            throw CommandException.usage("--max must not be negative");
        }
        if (toTime != null && backup == null) {
            throw CommandException.usage("--to-time needs --repo");
        } else if (retracted != null && backup == null) {
            return readRetracted(retracted);
        } else if (topic.isEmpty()) {
            throw CommandException.usage("Missing required parameter: 'TOPIC' (see 'tidemark consume --help')");
        } else if (backup != null) {
            return readBackup(backup, start);
        } else if (share != null) {
            return readShared(share);
        } else if (group != null) {
            return readInGroup(group, start);
        }
        // Not closed: standard output belongs to the process.
        OutputStream out = new BufferedOutputStream(session.terminal().rawOut(), OUT_BUFFER_SIZE);
        try (Consumer consumer = session.clients().consumer(config(Map.of()))) {
            List<TopicPartition> partitions = partitions(consumer);
            if (follow || start.kind() == Position.Kind.LATEST) {
                Map<TopicPartition, Long> ends = follow ? Map.of() : consumer.endOffsets(partitions);
                seek(consumer, partitions, start, ends);
                copy(consumer, ReadGoal.of(ends, follow, maxRecords), out);
                return ExitCode.OK;
            }
            return readToEnd(consumer, partitions, start, out);
        } finally {
            out.flush();
        }
    }

    private int readToEnd(Consumer consumer, List<TopicPartition> partitions, Position start, OutputStream out)
            throws IOException {
        OpenTransactions open = new OpenTransactions(consumer, writtenEnds(partitions), session.terminal());
        if (last != null || start.kind() != Position.Kind.EARLIEST) {
            // These starts may lie among the records that are held back.
            open.await(transactionWaitMs);
            seek(consumer, partitions, start, open.readableEnds());
            copy(consumer, ReadGoal.of(open.readableEnds(), false, maxRecords), out);
            return open.exitCode();
        }
        seek(consumer, partitions, start, open.readableEnds());
        ReadGoal goal = ReadGoal.of(open.readableEnds(), false, maxRecords);
        copy(consumer, goal, out);
        if (open.holdBackRecords() && goal.wantsMore()) {
            out.flush();
            if (session.terminal().isOutputGone()) {
                return ExitCode.OK;
            }
            // A poll may have returned records beyond the first goal.
            open.readableEnds().forEach(consumer::seek);
            open.await(transactionWaitMs);
            goal = goal.extendedTo(open.readableEnds());
            copy(consumer, goal, out);
        }
        return goal.wantsMore() ? open.exitCode() : ExitCode.OK;
    }

    /** The ends of everything that is written, including open transactions. */
    private Map<TopicPartition, Long> writtenEnds(List<TopicPartition> partitions) {
        try (Consumer all = session.clients().consumer(config(Map.of()).with("isolation.level", "read_uncommitted"))) {
            Map<TopicPartition, Long> ends = new HashMap<>(all.endOffsets(partitions));
            ends.replaceAll((each, end) -> before == null ? end : Math.min(end, before));
            return ends;
        }
    }

    private ClientConfig config(Map<String, String> settings) {
        ClientConfig config = cluster.clientConfig(settings);
        return isolation == null
                ? config
                : config.with("isolation.level", isolation.name().toLowerCase(Locale.ROOT));
    }

    private void checkBefore() {
        if (before != null
                && (follow || Stream.of(last, group, share, retracted, backup).anyMatch(Objects::nonNull))) {
            throw CommandException.usage(
                    "--before cannot be combined with --last, --follow, --group, --share, --retracted or --repo");
        }
        if (before != null && before < 0) {
            throw CommandException.usage("--before must not be negative");
        }
    }

    private void checkLast() {
        if (last != null && (from != null || group != null)) {
            throw CommandException.usage("--last cannot be combined with --from or --group");
        }
        if (last != null && (last < 0 || last > LastRecords.MAX_COUNT)) {
            throw CommandException.usage("--last must be between 0 and " + LastRecords.MAX_COUNT);
        }
    }

    /** A member may start before its topic or cluster exists, so neither is an error. Returns whether the topic is known to be missing. */
    private boolean warnIfTopicIsMissing() {
        try (Admin admin = session.clients().admin(cluster.clientConfig(Map.of()))) {
            admin.describeTopics(List.of(topic));
            return false;
        } catch (TidemarkException e) {
            boolean isMissing = e.code() == ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION;
            session.terminal()
                    .warn(
                            isMissing
                                    ? "topic " + topic
                                            + " does not exist; waiting for it to be created (see 'tidemark topic list')"
                                    : e.getMessage() + "; retrying");
            return isMissing;
        }
    }

    private int readInGroup(String groupId, Position start) throws IOException {
        if (partition != null) {
            throw CommandException.usage("--partition cannot be combined with --group, which assigns partitions");
        }
        if (start.kind() != Position.Kind.EARLIEST && start.kind() != Position.Kind.LATEST) {
            throw CommandException.usage(
                    "with --group, --from must be earliest or latest; see 'tidemark group reset' for other positions");
        }
        boolean isMissing = warnIfTopicIsMissing();
        int recordsMax = (int) Math.min(maxRecords, GROUP_POLL_RECORDS);
        Map<String, String> settings = Map.of(
                "group.id",
                groupId,
                "enable.auto.commit",
                "false",
                "max.poll.records",
                String.valueOf(Math.max(1, recordsMax)));
        OutputStream out = new BufferedOutputStream(session.terminal().rawOut(), OUT_BUFFER_SIZE);
        try (GroupConsumer consumer = session.clients().groupConsumer(config(settings))) {
            RecordPrinter printer = RecordPrinter.of(session.terminal(), writer(out), out);
            RebalanceListener first = start.kind() == Position.Kind.LATEST && !isMissing
                    ? new LatestStart(consumer, topic)
                    : RebalanceListener.NONE;
            new GroupReader(printer, System::nanoTime).copy(consumer, topic, first, maxRecords);
        } finally {
            out.flush();
        }
        return ExitCode.OK;
    }

    private int readShared(String named) throws IOException {
        String groupId = group == null ? named : group;
        if (named.isEmpty() == (group == null) || groupId.isEmpty()) {
            throw CommandException.usage("name the share group once, as in --share workers");
        } else if (from != null || last != null || partition != null || isolation != null) {
            throw CommandException.usage(
                    "--share cannot be combined with --from, --last, --partition or --isolation-level; set"
                            + " share.auto.offset.reset or share.isolation.level with 'tidemark group alter'");
        }
        warnIfTopicIsMissing();
        ClientConfig config = config(Map.of(
                "group.id",
                groupId,
                "max.poll.records",
                String.valueOf(Math.max(1, Math.min(maxRecords, GROUP_POLL_RECORDS)))));
        OutputStream out = new BufferedOutputStream(session.terminal().rawOut(), OUT_BUFFER_SIZE);
        ShareReader reader =
                new ShareReader(session.terminal(), RecordPrinter.of(session.terminal(), writer(out), out));
        // Leaving the group on a signal lets the other members, or a reset, continue at once.
        AtomicBoolean isStopped = new AtomicBoolean();
        GracefulStop stop = new GracefulStop(() -> isStopped.set(true));
        try (stop;
                ShareConsumer consumer = session.clients().shareConsumer(config)) {
            return reader.copy(consumer, topic, maxRecords, isStopped::get);
        }
    }

    private int readRetracted(String id) throws IOException {
        if (from != null || last != null || follow || group != null || share != null || isolation != null) {
            throw CommandException.usage(
                    "--retracted cannot be combined with --from, --last, --follow, --group, --share or --isolation-level");
        }
        OutputStream out = new BufferedOutputStream(session.terminal().rawOut(), OUT_BUFFER_SIZE);
        try {
            Terminal terminal = session.terminal();
            RetractedRecords records =
                    new RetractedRecords(terminal, writer(out)::write, maxRecords, () -> !terminal.isOutputGone());
            return records.copy(config(Map.of()), id, topic, partition) ? ExitCode.OK : ExitCode.UNHEALTHY;
        } finally {
            out.flush();
        }
    }

    private int readBackup(RepositoryOptions repository, Position start) throws IOException {
        if (follow
                || start.kind() == Position.Kind.LATEST
                || Stream.of(last, group, share, isolation, retracted).anyMatch(Objects::nonNull)) {
            throw CommandException.usage(
                    "--repo cannot be combined with --from latest, --last, --follow, --group, --share,"
                            + " --isolation-level or --retracted");
        }
        BackupRecords.Query query = new BackupRecords.Query(
                topic,
                partition,
                start.kind() == Position.Kind.OFFSET ? start.number() : 0,
                start.kind() == Position.Kind.TIME ? start.number() : 0,
                untilMs(),
                maxRecords);
        Terminal terminal = session.terminal();
        OutputStream out = new BufferedOutputStream(terminal.rawOut(), OUT_BUFFER_SIZE);
        try (ObjectStore store = repository.openStore()) {
            BackupRecords records = new BackupRecords(Repository.open(store, repository.passphrase()), query, terminal);
            return records.copy(writer(out)::write, () -> !terminal.isOutputGone()) ? ExitCode.OK : ExitCode.UNHEALTHY;
        } finally {
            out.flush();
        }
    }

    private long untilMs() {
        try {
            return toTime == null
                    ? Long.MAX_VALUE
                    : Math.max(0, TimeArgument.parse(toTime, System.currentTimeMillis()));
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("--to-time " + e.getMessage());
        }
    }

    private RecordWriter writer(OutputStream out) {
        return new RecordWriter(
                out,
                output.isJson(),
                keySeparator,
                session.terminal().isInteractive(),
                new DecodedRecords(decoder, session.terminal()::warn));
    }

    /** {@code --last} counts back from {@code ends}, or from the current ends if that is empty. */
    private void seek(
            Consumer consumer, List<TopicPartition> partitions, Position start, Map<TopicPartition, Long> ends) {
        if (last != null) {
            LogRanges ranges = ends.isEmpty() ? LogRanges.of(consumer, partitions) : LogRanges.upTo(consumer, ends);
            Map<TopicPartition, Long> offsets = LastRecords.find(consumer, partitions, ranges, last);
            consumer.assign(partitions);
            offsets.forEach(consumer::seek);
            return;
        }
        consumer.assign(partitions);
        // The first two are resolved lazily, so that --follow can start while a partition is offline.
        switch (start.kind()) {
            case EARLIEST -> consumer.seekToBeginning(partitions);
            case LATEST -> consumer.seekToEnd(partitions);
            case OFFSET, TIME ->
                start.resolve(consumer, partitions, session.terminal()).forEach(consumer::seek);
        }
    }

    private List<TopicPartition> partitions(Consumer consumer) {
        List<TopicPartition> all = consumer.partitionsFor(topic);
        if (partition == null) {
            return all;
        }
        TopicPartition chosen = new TopicPartition(topic, partition);
        if (!all.contains(chosen)) {
            throw CommandException.failed(
                    "topic " + topic + " has no partition " + partition + ", only 0 to " + (all.size() - 1));
        }
        return List.of(chosen);
    }

    private void copy(Consumer consumer, ReadGoal goal, OutputStream out) throws IOException {
        RecordWriter writer = writer(out);
        while (!goal.isReached(consumer) && !session.terminal().isOutputGone()) {
            for (ConsumerRecord record : consumer.poll(POLL)) {
                if (goal.takes(record)) {
                    writer.write(record);
                }
            }
            if (follow) {
                out.flush();
            }
        }
    }
}
