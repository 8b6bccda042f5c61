// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.retraction;

import com.google.protobuf.ByteString;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.cli.backup.RepositoryOptions;
import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Json;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.PlanWarnings;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Table;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.RetractionClient;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.IdentifiedProducer;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.metadata.image.TopicStates;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import io.tidemark.warning.Names;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tidemark topic revert}. */
@Command(
        name = "revert",
        description =
                "Undo bad writes to compacted topics: append the earlier value, or a tombstone, for each key whose latest record is"
                        + " selected. Without --yes, only prints the plan. Exits with code 3 if some keys may not be reverted.",
        footer = {
            "",
            "Examples:",
            "  tidemark topic revert prices --from -1h --to now",
            "  tidemark topic revert prices --from -1h --to now --producer 4711 --repo /mnt/backup --yes"
        })
public final class TopicRevert implements Callable<Integer> {
    private static final int NAMED_MAX = 10;

    /** The topic's limit is the only one for a value. */
    private static final Map<String, String> CLIENT_DEFAULTS = Map.of("max.request.size", "64MiB");

    private final Session session;

    @Mixin
    private SelectionOptions options = new SelectionOptions();

    @ArgGroup(exclusive = false)
    private @Nullable RepositoryOptions backup;

    @Option(
            names = "--lost-values",
            paramLabel = "ACTION",
            description =
                    "For keys whose earlier value compaction may have removed: refuse, skip them, or delete them. Default: refuse.")
    private Lost lost = Lost.refuse;

    @Option(
            names = "--allow-shared-keys",
            description = "Proceed although some keys also have records in other partitions, and exit with code 3.")
    private boolean allowsShared;

    @Mixin
    private ConsentOptions consent = new ConsentOptions();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    private final RevertProblems problems = new RevertProblems();
    private final Set<String> suspects = new TreeSet<>();

    enum Lost {
        refuse,
        skip,
        delete
    }

    /** The keys of a partition, by what is known of their earlier state. */
    private record Keys(String topic, int partition, long values, long tombstones, long lost) {
        long total() {
            return values + tombstones + lost;
        }
    }

    private record Written(long keys, long repeated) {}

    /** {@code written} is null for a plan. */
    private record Result(
            boolean reverted,
            @Nullable Written written,
            List<Keys> keys,
            @Json.Inline PlanText.Plan plan) {}

    /** The command in a session. */
    public TopicRevert(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        Selection selection = options.parse(System.currentTimeMillis());
        ClientConfig config = cluster.clientConfig(CLIENT_DEFAULTS);
        try (Admin admin = session.clients().admin(config);
                LogScanner scanner = new LogScanner(config, session.terminal()::progress);
                ObjectStore store = backup == null ? null : backup.openStore()) {
            List<TopicDescription> topics = admin.describeTopics(List.of());
            List<TransferPartition> partitions = options.partitions(topics);
            Set<ByteString> topicIds =
                    partitions.stream().map(TransferPartition::topicId).collect(Collectors.toSet());
            List<TopicDescription> chosen = topics.stream()
                    .filter(topic -> topicIds.contains(topic.getTopicId()))
                    .sorted(Comparator.comparing(TopicDescription::getName))
                    .toList();
            chosen.forEach(topic -> requireRevertible(admin, topic));
            Repository repository =
                    backup == null || store == null ? null : Repository.open(store, backup.passphrase());
            if (repository != null) {
                repository.requireCluster(admin.describeCluster().getClusterId());
            }
            List<String> warnings = new ArrayList<>();
            GroupPositions groups = GroupPositions.query(session, config, topicIds, warnings::add);
            Findings findings = new Survey(
                            admin, scanner, partitions, selection, existing(config), options.allowsPartial())
                    .run(groups, true);
            findings.warnings.addAll(warnings);
            Function<TransferPartition, KeySearch> searches =
                    partition -> new KeySearch(walk -> read(scanner, walk), partition, selection, repository);
            Map<TransferPartition, Keys> plan = new LinkedHashMap<>();
            for (TopicDescription topic : chosen) {
                SharedKeys shared = new SharedKeys(
                        walk -> read(scanner, walk),
                        LogScanner.partitionsOf(topic),
                        KeySearch.BYTES_MAX,
                        problems.shared::add);
                partitions.stream()
                        .filter(partition -> partition.topicId().equals(topic.getTopicId()))
                        .forEach(partition -> plan.put(partition, count(partition, searches.apply(partition), shared)));
                shared.flush();
            }
            plan.values().removeIf(keys -> keys.total() == 0);
            warnOfSuspects(findings);
            if (findings.counts.isEmpty() && plan.isEmpty() && problems.lackingKeys.isEmpty()) {
                throw PlanText.nothingMatches(selection, partitions, findings);
            }
            return finish(
                    selection,
                    findings,
                    List.copyOf(plan.values()),
                    () -> write(config, scanner, plan.keySet(), searches));
        }
    }

    /** An unfinished revert may have written behind an open transaction. */
    private LogWalk read(LogScanner scanner, LogWalk walk) {
        if (scanner.run(walk, LogScanner.PATIENCE_MS / (problems.unread.isEmpty() ? 1 : 10))
                        .state()
                != LogWalk.State.DONE) {
            problems.unread.add(walk.partition().toString());
        }
        return walk;
    }

    /** The other parts of the selected transactions may be retracted. */
    private static List<Retraction> existing(ClientConfig config) {
        try (RetractionClient retractions = new RetractionClient(config)) {
            return retractions.list(List.of());
        }
    }

    private static void requireRevertible(Admin admin, TopicDescription topic) {
        TopicState state = topic.getStatus().getState();
        if (admin.describeConfigs(topic.getName()).stream()
                .noneMatch(entry -> entry.getName().equals("cleanup.policy")
                        && entry.getValue().contains("compact"))) {
            throw CommandException.failed(
                    "topic " + topic.getName() + " is not compacted; use 'tidemark topic retract'");
        } else if (state != TopicState.TOPIC_STATE_UNSPECIFIED) {
            throw CommandException.failed("the state of topic " + topic.getName() + " is " + TopicStates.label(state)
                    + "; revert it where it is writable");
        }
    }

    private Keys count(TransferPartition partition, KeySearch search, SharedKeys shared) {
        long[] counts = new long[3];
        search.run(KeySearch.BYTES_MAX, history -> {
            history.values().values().forEach(value -> counts[value.bytes == null ? 1 : 0]++);
            toWrite(history).keySet().forEach(key -> shared.add(partition, key));
            counts[2] += history.unknownKeys().size();
            history.suspects()
                    .map(Producers::label)
                    .filter(id -> suspects.size() < Producers.TRACKED_MAX)
                    .forEach(suspects::add);
            problems.addLosses(partition, history);
        });
        return new Keys(partition.topic(), partition.partition(), counts[0], counts[1], counts[2]);
    }

    /** A producer gets a new id when it restarts. */
    private void warnOfSuspects(Findings findings) {
        if (!suspects.isEmpty()) {
            findings.warnings.add(
                    "producer " + Names.some(suspects, NAMED_MAX)
                            + " wrote some of the earlier values in this window; if those are bad too, add --producer for them");
        }
    }

    private Map<ByteBuffer, KeyHistory.Value> toWrite(KeyHistory history) {
        Map<ByteBuffer, KeyHistory.Value> values = history.values();
        if (lost == Lost.delete) {
            history.unknownKeys().stream()
                    .filter(key -> !history.isReverted(key))
                    .forEach(key -> values.put(key, KeyHistory.Value.TOMBSTONE));
        }
        return values;
    }

    private void requireValues(String state) {
        if (lost == Lost.refuse && !problems.losses().isEmpty()) {
            throw CommandException.failed(PlanText.sentences(problems.losses()) + ". " + state + "; pass "
                    + (backup == null ? "--repo with a backup" : "a --repo that has read more of the log")
                    + " from before the bad writes, or --lost-values skip or delete");
        }
    }

    private int finish(Selection selection, Findings findings, List<Keys> plan, Supplier<Written> write) {
        Terminal terminal = session.terminal();
        boolean refusesShared = !allowsShared && !problems.shared.isEmpty();
        boolean isRefused = (!options.allowsPartial() && !findings.doubts.isEmpty())
                || (lost == Lost.refuse && !problems.losses().isEmpty())
                || refusesShared;
        if (!output.isJson()) {
            printPlan(selection, findings, plan);
        } else if (isRefused || !consent.isConfirmed()) {
            terminal.json(new Result(false, null, plan, PlanText.json(selection, findings, problems.all())));
        }
        PlanWarnings.print(terminal, findings.others);
        PlanText.requireWhole(terminal, findings, options.allowsPartial());
        requireValues("Nothing was changed");
        if (refusesShared) {
            throw CommandException.failed(
                    problems.sharing().getMessage() + ". Nothing was changed; to proceed, pass --allow-shared-keys");
        }
        Written written = consent.isConfirmed() ? write.get() : null;
        PlanWarnings.print(terminal, problems.all());
        if (written == null) {
            terminal.news(
                    plan.isEmpty()
                            ? "Nothing needs to change."
                            : "Nothing was changed. To revert these keys, pass --yes.");
        } else if (output.isJson()) {
            terminal.json(new Result(true, written, plan, PlanText.json(selection, findings, problems.all())));
        } else {
            terminal.line("Reverted " + PlanText.count(written.keys(), "key") + "."
                    + (written.repeated() == 0
                            ? ""
                            : " Wrote " + PlanText.count(written.repeated(), "newer value")
                                    + " again, which had arrived meanwhile."));
        }
        return findings.isComplete() ? PlanWarnings.exitCode(problems.all()) : ExitCode.UNHEALTHY;
    }

    private void printPlan(Selection selection, Findings findings, List<Keys> plan) {
        Terminal terminal = session.terminal();
        terminal.line(PlanText.count(findings.records(), "record") + " " + selection.describe()
                + ". Keys that have no newer record:");
        Table table = new Table("PARTITION", "KEYS", "EARLIER VALUE", "TOMBSTONE", "LOST VALUE");
        plan.forEach(keys -> table.row(
                keys.topic() + "-" + keys.partition(), keys.total(), keys.values(), keys.tombstones(), keys.lost()));
        table.print(terminal);
        PlanText.printClients(terminal, findings, "revert");
    }

    /** Searches again, because the plan has kept no values. */
    private Written write(
            ClientConfig config,
            LogScanner scanner,
            Set<TransferPartition> partitions,
            Function<TransferPartition, KeySearch> searches) {
        long keys = 0;
        long repeated = 0;
        try (Producer producer =
                session.clients().producer(config.with("acks", "all").with("enable.idempotence", "true"))) {
            for (TransferPartition partition : partitions) {
                RevertWriter writer = new RevertWriter(
                        scanner,
                        producer,
                        ((IdentifiedProducer) producer).producerId(),
                        session.terminal(),
                        partition,
                        key -> problems.tooLarge.add(partition, key));
                try {
                    searches.apply(partition).run(KeySearch.BYTES_MAX, history -> {
                        problems.addLosses(partition, history);
                        requireValues("The revert is unfinished");
                        Map<ByteBuffer, KeyHistory.Value> values = toWrite(history);
                        if (!values.isEmpty()) {
                            writer.write(values, history.endOffset());
                        }
                    });
                } catch (TidemarkException e) {
                    throw CommandException.failed("the revert is unfinished: " + e.getMessage()
                            + "; run the command again for the other keys");
                }
                keys += writer.reverted();
                repeated += writer.repeated();
            }
        }
        return new Written(keys, repeated);
    }
}
