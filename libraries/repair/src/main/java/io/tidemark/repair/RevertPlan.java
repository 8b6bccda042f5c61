// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.backup.repository.Repository;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.IdentifiedProducer;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import io.tidemark.warning.Names;
import io.tidemark.wire.TopicStates;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A revert whose keys have been counted. Nothing changes before {@link #apply}. */
public final class RevertPlan {
    private static final int NAMED_MAX = 10;

    private final RevertProblems problems = new RevertProblems();
    private final Set<String> suspects = new TreeSet<>();
    private final Map<TransferPartition, Keys> plan = new LinkedHashMap<>();
    private final RepairTarget target;
    private final Scope scope;
    private final Options options;
    private final Findings findings;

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

    /**
     * Reads the selected records and the earlier values of their keys.
     *
     * @throws RepairException if a topic cannot be reverted, or nothing matches
     */
    public RevertPlan(RepairTarget target, Scope scope, Options options) {
        this.target = target;
        this.scope = scope;
        this.options = options;
        Set<ByteString> topicIds = scope.topicIds();
        List<TopicDescription> chosen = target.topics().stream()
                .filter(topic -> topicIds.contains(topic.getTopicId()))
                .sorted(Comparator.comparing(TopicDescription::getName))
                .toList();
        if (chosen.size() < topicIds.size()) {
            throw new RepairException("a topic was deleted while the command ran, so nothing was changed; repeat it");
        }
        chosen.forEach(topic -> requireRevertible(target.admin, topic));
        if (options.backup() != null) {
            options.backup().requireCluster(target.admin.describeCluster().getClusterId());
        }
        findings = target.survey(scope, true);
        for (TopicDescription topic : chosen) {
            SharedKeys shared = new SharedKeys(
                    this::read, LogScanner.partitionsOf(topic), KeySearch.BYTES_MAX, problems.shared::add);
            scope.partitions().stream()
                    .filter(partition -> partition.topicId().equals(topic.getTopicId()))
                    .forEach(partition -> plan.put(partition, count(partition, search(partition), shared)));
            shared.flush();
        }
        plan.values().removeIf(keys -> keys.total() == 0);
        warnOfSuspects(findings);
        if (findings.counts.isEmpty() && plan.isEmpty() && problems.lackingKeys.isEmpty()) {
            throw scope.nothingMatches(findings);
        }
    }

    /** What the selection matches. */
    public Findings findings() {
        return findings;
    }

    /** The partitions that have keys to revert. */
    public List<Keys> keys() {
        return List.copyOf(plan.values());
    }

    /** The keys that may not be reverted. {@link #apply} can find more. */
    public List<PlanWarning> problems() {
        return problems.all();
    }

    /** Why the plan cannot be applied without further consent. */
    public Optional<String> refusal() {
        return scope.splitTransactions(findings)
                .or(() -> lostValues("Nothing was changed"))
                .or(() -> options.allowsShared() || problems.shared.isEmpty()
                        ? Optional.empty()
                        : Optional.of(problems.sharing().getMessage()
                                + ". Nothing was changed; to proceed, pass --allow-shared-keys"));
    }

    /** Searches again, because the plan has kept no values, and writes them. The producer must be idempotent. */
    public Written apply(Producer producer) {
        refusal().ifPresent(RevertPlan::refuse);
        long keys = 0;
        long repeated = 0;
        for (TransferPartition partition : plan.keySet()) {
            RevertWriter writer = new RevertWriter(
                    target.scanner,
                    producer,
                    ((IdentifiedProducer) producer).producerId(),
                    target.operator,
                    partition,
                    key -> problems.tooLarge.add(partition, key));
            try {
                search(partition).run(KeySearch.BYTES_MAX, history -> {
                    problems.addLosses(partition, history);
                    lostValues("The revert is unfinished").ifPresent(RevertPlan::refuse);
                    Map<ByteBuffer, KeyHistory.Value> values = toWrite(history);
                    if (!values.isEmpty()) {
                        writer.write(values, history.endOffset());
                    }
                });
            } catch (TidemarkException e) {
                refuse("the revert is unfinished: " + e.getMessage() + "; run the command again for the other keys");
            }
            keys += writer.reverted();
            repeated += writer.repeated();
        }
        return new Written(keys, repeated);
    }

    private static void refuse(String message) {
        throw new RepairException(message);
    }

    private Optional<String> lostValues(String state) {
        return options.lost() != Lost.refuse || problems.losses().isEmpty()
                ? Optional.empty()
                : Optional.of(Scope.sentences(problems.losses()) + ". " + state + "; pass "
                        + (options.backup() == null ? "--repo with a backup" : "a --repo that has read more of the log")
                        + " from before the bad writes, or --lost-values skip or delete");
    }

    private KeySearch search(TransferPartition partition) {
        return new KeySearch(this::read, partition, scope.selection(), options.backup());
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

    private static void requireRevertible(Admin admin, TopicDescription topic) {
        TopicState state = topic.getStatus().getState();
        if (admin.describeConfigs(topic.getName()).stream()
                .noneMatch(entry -> entry.getName().equals("cleanup.policy")
                        && entry.getValue().contains("compact"))) {
            throw new RepairException("topic " + topic.getName() + " is not compacted; use 'tidemark topic retract'");
        } else if (state != TopicState.TOPIC_STATE_UNSPECIFIED) {
            throw new RepairException("the state of topic " + topic.getName() + " is " + TopicStates.label(state)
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
        if (options.lost() == Lost.delete) {
            history.unknownKeys().stream()
                    .filter(key -> !history.isReverted(key))
                    .forEach(key -> values.put(key, KeyHistory.Value.TOMBSTONE));
        }
        return values;
    }
}
