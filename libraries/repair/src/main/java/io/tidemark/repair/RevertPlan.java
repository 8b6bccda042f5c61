// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.backup.repository.Repository;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.producer.IdentifiedProducer;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import io.tidemark.warning.Names;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The part of a {@link RetractionPlan} that appends the earlier values of a compacted topic's keys. */
public final class RevertPlan implements AutoCloseable {
    private static final int NAMED_MAX = 10;

    private final RevertProblems problems = new RevertProblems();
    private final Set<String> suspects = new TreeSet<>();
    private final Map<TransferPartition, Keys> plan = new LinkedHashMap<>();
    private final RepairTarget target;
    private final Scope scope;
    private final Options options;
    private final ListedRecords skipped = new ListedRecords();
    private final Map<TopicPartition, Long> searchedEnds = new HashMap<>();
    private final SelectedSpans repetitions = new SelectedSpans();
    private @Nullable PlannedWrites writes;
    private BackedUpLog.@Nullable Source copies;

    /** What happens to a key whose earlier value compaction may have removed. The names are the command's. */
    public enum Lost {
        refuse,
        skip,
        delete
    }

    /**
     * The operator's choices.
     *
     * @param backup has the earlier values that compaction has removed
     * @param allowsShared whether keys may also have records in other partitions
     */
    public record Options(@Nullable Repository backup, Lost lost, boolean allowsShared) {}

    /** The keys of a partition, by what is known of their earlier state. */
    public record Keys(String topic, int partition, long values, long tombstones, long lost) {
        /** All keys whose latest record is selected. */
        public long total() {
            return values + tombstones + lost;
        }
    }

    /** The reverted keys, and the newer values that were written again. */
    public record Written(long keys, long repeated) {}

    RevertPlan(RepairTarget target, Scope scope, Options options) {
        this.target = target;
        this.scope = scope;
        this.options = options;
    }

    /** Finds the affected keys of some of the scope's topics, and their earlier values. */
    void search(List<TopicDescription> compacted, Function<TransferPartition, List<Retraction>> existing) {
        if (options.backup() != null) {
            options.backup().requireCluster(target.admin.describeCluster().getClusterId());
            copies = new BackedUpLog.Source(options.backup(), scope.topicIds());
        }
        Map<ByteString, List<TransferPartition>> chosen =
                scope.partitions().stream().collect(Collectors.groupingBy(TransferPartition::topicId));
        for (TopicDescription topic : compacted) {
            SharedKeys shared = new SharedKeys(this::read, LogScanner.partitionsOf(topic), problems.shared::add);
            for (TransferPartition partition : chosen.getOrDefault(topic.getTopicId(), List.of())) {
                KeySearch search =
                        new KeySearch(this::read, partition, scope.selection(), existing.apply(partition), copies);
                plan.put(partition, count(partition, search, shared));
            }
            shared.flush();
        }
        problems.judgeReverts();
        plan.values().removeIf(keys -> keys.total() == 0);
        target.operator.clearProgress();
    }

    /** Whether it has found no key, and none can be missing. */
    boolean isEmpty() {
        return plan.isEmpty() && problems.losses().isEmpty();
    }

    /** The latest records of the keys that stay as they are. */
    ListedRecords skipped() {
        return skipped;
    }

    /** Where the search has ended in each partition. */
    Map<TopicPartition, Long> searchedEnds() {
        return searchedEnds;
    }

    /** Where earlier reverts have repeated selected writes. */
    SelectedSpans repetitions() {
        return repetitions;
    }

    /** The partitions that have keys to revert. */
    public List<Keys> keys() {
        return List.copyOf(plan.values());
    }

    /** The keys that may not be reverted. The writes can find more. */
    public List<PlanWarning> problems() {
        return problems.all();
    }

    /** Why the plan cannot be applied without further consent. */
    Optional<String> refusal() {
        return lostValues()
                .or(() -> options.allowsShared() || problems.shared.isEmpty()
                        ? Optional.empty()
                        : Optional.of(problems.sharing().getMessage()
                                + ". Nothing was changed; to proceed, pass --allow-shared-keys"));
    }

    /** Writes the values. The producer must be idempotent, and is only created if there are any. */
    Written apply(Supplier<Producer> producers) {
        if (writes == null) {
            return new Written(0, 0);
        }
        Deque<RevertWriter> writers = new ArrayDeque<>();
        long[] done = new long[2];
        try (Producer producer = producers.get()) {
            writes.forEach(group -> {
                if (writers.isEmpty() || !writers.getLast().partition().equals(group.partition())) {
                    writers.clear();
                    writers.add(writer(producer, group.partition()));
                }
                RevertWriter writer = writers.getLast();
                long reverted = writer.reverted();
                long repeated = writer.repeated();
                writer.write(group.values(), group.endOffset());
                done[0] += writer.reverted() - reverted;
                done[1] += writer.repeated() - repeated;
                target.operator.progress("Reverted " + done[0] + " keys, now of " + group.partition());
            });
        } catch (TidemarkException e) {
            throw new RepairException(
                    "the revert is unfinished: " + e.getMessage() + "; run the command again for the other keys");
        } finally {
            target.operator.clearProgress();
        }
        return new Written(done[0], done[1]);
    }

    private RevertWriter writer(Producer producer, TransferPartition partition) {
        return new RevertWriter(
                target.scanner,
                producer,
                ((IdentifiedProducer) producer).producerId(),
                target.operator,
                partition,
                key -> problems.tooLarge.add(partition, key));
    }

    private Optional<String> lostValues() {
        return options.lost() != Lost.refuse || problems.losses().isEmpty()
                ? Optional.empty()
                : Optional.of(Scope.sentences(problems.losses()) + ". Nothing was changed; "
                        + (problems.lackingKeys.isEmpty() || scope.selection().isByTime()
                                ? ""
                                : "add the period of the bad writes with --from and --to, or ")
                        + "pass "
                        + (options.backup() == null ? "--repo with a backup" : "a --repo that has read more of the log")
                        + " from before the bad writes, or --lost-values skip or delete");
    }

    /** An unfinished revert may have written behind an open transaction. */
    private LogWalk read(LogWalk walk) {
        if (target.scanner
                        .run(walk, LogScanner.PATIENCE_MS / (problems.unread.isEmpty() ? 1 : 10))
                        .state()
                != LogWalk.State.DONE) {
            problems.unread.add(walk.partition().toString());
        }
        return walk;
    }

    private Keys count(TransferPartition partition, KeySearch search, SharedKeys shared) {
        long[] counts = new long[3];
        search.run(KeySearch.BYTES_MAX, history -> {
            history.values().values().forEach(value -> counts[value.bytes == null ? 1 : 0]++);
            Map<ByteBuffer, KeyHistory.Value> values = toWrite(history);
            if (!values.isEmpty()) {
                writes = writes == null ? new PlannedWrites() : writes;
                writes.add(new PlannedWrites.Group(partition, values, history.endOffset()));
                shared.add(partition, values.keySet());
            }
            searchedEnds.put(partition.byName(), history.endOffset());
            repetitions.add(partition.byName(), history.repetitions());
            if (options.lost() == Lost.skip) {
                history.unknownKeys().forEach(key -> skipped.add(partition.byName(), history.lastOffset(key)));
            }
            history.suspects()
                    .map(Producers::label)
                    .filter(id -> suspects.size() < Producers.TRACKED_MAX)
                    .forEach(suspects::add);
            counts[2] += problems.addLosses(partition, history);
            target.operator.progress("Found " + LongStream.of(counts).sum() + " keys in " + partition);
        });
        return new Keys(partition.topic(), partition.partition(), counts[0], counts[1], counts[2]);
    }

    /** A producer gets a new id when it restarts. */
    void warnOfSuspects(Findings findings) {
        if (!suspects.isEmpty()) {
            findings.warnings.add(
                    "producer " + Names.some(suspects, NAMED_MAX)
                            + " wrote some of the earlier values in this window; if those are bad too, add --producer for them");
        }
    }

    private Map<ByteBuffer, KeyHistory.Value> toWrite(KeyHistory history) {
        Map<ByteBuffer, KeyHistory.Value> values = history.values();
        if (options.lost() == Lost.delete) {
            history.unknownKeys().stream()
                    .filter(key -> !history.isReverted(key))
                    .forEach(key -> values.put(key, KeyHistory.Value.TOMBSTONE));
        }
        return values;
    }

    /** Deletes the temporary files. */
    @Override
    public void close() {
        if (copies != null) {
            copies.close();
        }
        if (writes != null) {
            writes.close();
        }
    }
}
