// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import io.tidemark.backup.store.ObjectStore;
import io.tidemark.cli.backup.BackupText;
import io.tidemark.cli.backup.ProgressBar;
import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Json;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Printable;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.cli.topic.TopicText;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.TierClient;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.engine.tier.HeldRoot;
import io.tidemark.engine.tier.LossAdvice;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierKey;
import io.tidemark.engine.tier.TierStore;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.tier.MarkedStore;
import io.tidemark.tier.PartitionCheck;
import io.tidemark.tier.StoreLocation;
import io.tidemark.v1.DescribeTierResponse;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TopicDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "verify",
        description =
                "Read every object that tiered topics need, and check that they contain every uploaded offset. Reads the store from this"
                        + " machine, with its credentials. Exits with 3 if an object is missing or corrupt, or if the store preserves records that a partition lacks.",
        footer = {"", "Example:", "  tidemark tier verify orders --quick"})
final class TierVerify implements Callable<Integer> {
    private static final int THREADS = 4;

    private final Session session;

    @Parameters(paramLabel = "TOPIC", arity = "0..*", description = "Topics. Default: all tiered topics.")
    private List<String> names = new ArrayList<>();

    @Option(
            names = "--url",
            paramLabel = "URI",
            description = "The store as this machine reaches it. Default: the brokers' remote.log.storage.url.")
    private @Nullable String url;

    @Option(names = "--quick", description = "Read only the indexes, which finds missing and truncated objects.")
    private boolean isQuick;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    /** {@code unknownTopicIds} have objects under this cluster's tier id, but no topic. */
    record Report(
            boolean intact,
            int partitions,
            long objects,
            long bytes,
            List<Problem> problems,
            List<String> unknownTopicIds,
            List<Held> held) {}

    /** Records that the store holds, and the partition lacks. */
    record Held(String topic, int partition, List<HeldRoot> roots, String message) {}

    /**
     * Offsets that cannot be read from the store.
     *
     * @param local those of them that a disk still has; null if no broker reports any
     * @param unreportedBrokers the replicas that have not reported their disks
     */
    record Problem(
            String topic,
            int partition,
            @Json.Inline PartitionCheck.Problem problem,
            LossAdvice.@Nullable Disk local,
            List<Integer> unreportedBrokers) {
        String advice() {
            return LossAdvice.of(problem.startOffset(), problem.endOffset(), local, unreportedBrokers);
        }
    }

    private record Task(TopicDescription topic, int partition, Future<PartitionCheck.Result> result) {}

    TierVerify(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws InterruptedException {
        ClientConfig config = cluster.clientConfig(Map.of());
        Report report;
        try (TierClient tier = new TierClient(config);
                Admin admin = session.clients().admin(config)) {
            DescribeTierResponse described = tier.describe();
            if (described.getTierId().isEmpty()) {
                throw CommandException.failed(
                        "this cluster has no tiered storage; set remote.log.storage.url on its brokers");
            }
            List<TopicDescription> topics = admin.describeTopics(names);
            for (String name : names) {
                requireTiered(TopicText.requireFound(topics.stream()
                        .filter(topic -> topic.getName().equals(name))
                        .limit(1)
                        .toList()));
            }
            try (ObjectStore objects = open(url == null ? described.getUrl() : url)) {
                MarkedStore store = new MarkedStore(objects, described.getTierId());
                store.requireMarker();
                report = check(
                        admin,
                        store,
                        topics,
                        names.isEmpty() ? unknownIds(admin, store, described.getTierId()) : List.of(),
                        held(store, described.getTierId(), topics));
            } catch (TierException e) {
                throw CommandException.failed(
                        e.getMessage() + " Pass --url if this machine reaches the store in another way.");
            }
        }
        if (output.isJson()) {
            session.terminal().json(report);
        } else {
            print(report, session.terminal());
        }
        return report.intact() && report.held().isEmpty() ? ExitCode.OK : ExitCode.UNHEALTHY;
    }

    private static void requireTiered(TopicDescription topic) {
        if (!Boolean.parseBoolean(topic.getConfigsOrDefault("remote.storage.enable", "false"))
                && topic.getTiersCount() == 0) {
            throw CommandException.failed(
                    "topic " + topic.getName() + " is not tiered; 'tidemark log verify' checks local logs");
        }
    }

    private static ObjectStore open(String location) {
        try {
            return StoreLocation.open(location, System.getenv());
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("cannot open the store: " + e.getMessage());
        }
    }

    private Report check(
            Admin admin, TierStore store, List<TopicDescription> topics, List<String> unknownIds, List<Held> held)
            throws TierException, InterruptedException {
        long totalBytes = topics.stream()
                .flatMap(topic -> topic.getTiersList().stream())
                .mapToLong(row -> row.getContent().getSizeBytes())
                .sum();
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try (ProgressBar bar = new ProgressBar(session.terminal())) {
            AtomicLong done = new AtomicLong();
            LongConsumer progress = bytes -> bar.show(done.addAndGet(bytes), totalBytes, done.get());
            List<Task> tasks = new ArrayList<>();
            for (TopicDescription topic : topics) {
                for (TierRecord row : topic.getTiersList()) {
                    PartitionCheck check = new PartitionCheck(store, !isQuick, progress);
                    tasks.add(new Task(
                            topic,
                            row.getPartition(),
                            threads.submit(
                                    () -> check.run(row.getContent(), () -> current(admin, topic.getName(), row)))));
                }
            }
            return collect(admin, tasks, unknownIds, held);
        } finally {
            threads.shutdownNow();
        }
    }

    private static TierContent current(Admin admin, String topic, TierRecord row) {
        return TopicText.requireFound(admin.describeTopics(List.of(topic))).getTiersList().stream()
                .filter(each -> each.getTopicId().equals(row.getTopicId()) && each.getPartition() == row.getPartition())
                .findFirst()
                .orElseThrow(
                        () -> CommandException.failed("topic " + topic + " has changed during the check; repeat it"))
                .getContent();
    }

    private Report collect(Admin admin, List<Task> tasks, List<String> unknownIds, List<Held> held)
            throws TierException, InterruptedException {
        List<Problem> problems = new ArrayList<>();
        long objects = 0;
        long bytes = 0;
        LocalCopies copies = null;
        for (Task task : tasks) {
            PartitionCheck.Result result;
            try {
                result = task.result().get();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof TierException unavailable) {
                    throw unavailable;
                }
                throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
            }
            objects += result.objects();
            bytes += result.bytes();
            for (PartitionCheck.Problem problem : result.problems()) {
                copies = copies == null ? LocalCopies.query(admin, names, session.terminal()) : copies;
                problems.add(locate(task, problem, copies));
            }
        }
        return new Report(problems.isEmpty(), tasks.size(), objects, bytes, problems, unknownIds, held);
    }

    private static Problem locate(Task task, PartitionCheck.Problem problem, LocalCopies copies) {
        String topic = task.topic().getName();
        LossAdvice.Disk local = copies.fullest(topic, task.partition(), problem.startOffset(), problem.endOffset())
                .map(copy -> new LossAdvice.Disk(
                        copy.broker(),
                        Math.max(problem.startOffset(), copy.startOffset()),
                        Math.min(problem.endOffset(), copy.endOffset())))
                .orElse(null);
        return new Problem(topic, task.partition(), problem, local, copies.unknown(task.topic(), task.partition()));
    }

    private static List<Held> held(TierStore store, String tierId, List<TopicDescription> topics) throws TierException {
        List<Held> held = new ArrayList<>();
        for (TopicDescription topic : topics) {
            for (TierRecord row : topic.getTiersList()) {
                String prefix = TierKey.prefix(tierId, Tiers.key(row));
                List<HeldRoot> roots = HeldRoot.read(store, prefix);
                if (!roots.isEmpty()) {
                    held.add(new Held(topic.getName(), row.getPartition(), roots, HeldRoot.describe(roots, prefix)));
                }
            }
        }
        return held;
    }

    /** The store is listed first, so that a topic that is created meanwhile is not reported. */
    private static List<String> unknownIds(Admin admin, TierStore store, String tierId) throws TierException {
        Set<String> ids = new TreeSet<>();
        store.list(tierId + "/", key -> {
            if (TierKey.parse(key) != null) {
                ids.add(key.split("/", -1)[1]);
            }
        });
        Stream.concat(admin.listTopics().stream(), admin.listDeletedTopics().stream())
                .forEach(topic -> ids.remove(Uuids.of(topic.getTopicId()).toString()));
        return List.copyOf(ids);
    }

    private void print(Report report, Terminal terminal) {
        report.problems()
                .forEach(each -> terminal.line(Printable.inline(each.topic() + "-" + each.partition() + ", offsets "
                        + each.problem().startOffset() + " to "
                        + (each.problem().endOffset() - 1) + ": "
                        + each.problem().message() + "; " + each.advice())));
        report.held()
                .forEach(each ->
                        terminal.line(Printable.inline(each.topic() + "-" + each.partition() + ": " + each.message())));
        report.unknownTopicIds()
                .forEach(id ->
                        terminal.warn("the store has objects of topic id " + id + ", which this user sees no topic for;"
                                + " brokers delete them only if they belong to a topic that was just deleted"));
        terminal.line("Checked " + (isQuick ? "the indexes of " : "") + report.objects() + " objects ("
                + BackupText.size(report.bytes()) + ") of " + report.partitions() + " partitions.");
        if (report.intact()) {
            terminal.line("No object is missing" + (isQuick ? "." : " or corrupt."));
            return;
        }
        terminal.line(
                "These offsets cannot be read from the store. Check that no lifecycle rule deletes objects here.");
    }
}
