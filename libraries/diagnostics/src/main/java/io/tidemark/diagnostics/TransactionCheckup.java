// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.ListTransactionsRequest;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TransactionInfo;
import io.tidemark.v1.TransactionState;
import io.tidemark.warning.Names;
import io.tidemark.wire.ReservedNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Finds old transactions, and a state topic that is less durable than the data. */
final class TransactionCheckup {

    /** The alert TidemarkTransactionOpenLong has the same threshold. */
    static final Duration OLD = Duration.ofMinutes(10);

    private static final int NAMED_MAX = 3;

    private TransactionCheckup() {}

    /** One finding for all old transactions; none if they cannot be listed, because other findings then give the cause. */
    static Optional<Finding> oldTransactions(Admin admin, long nowMs) {
        ListTransactionsRequest filter = ListTransactionsRequest.newBuilder()
                .addStates(TransactionState.TRANSACTION_STATE_ONGOING)
                .addStates(TransactionState.TRANSACTION_STATE_PREPARE_COMMIT)
                .addStates(TransactionState.TRANSACTION_STATE_PREPARE_ABORT)
                .setMinDurationMs(OLD.toMillis())
                .build();
        try {
            return oldTransactions(admin.transactions().list(filter), nowMs);
        } catch (TidemarkException e) {
            return Optional.empty();
        }
    }

    static Optional<Finding> oldTransactions(List<TransactionInfo> old, long nowMs) {
        return old.stream()
                .min(Comparator.comparingLong(TransactionInfo::getStartTimeMs))
                .map(oldest -> new Finding(
                        FindingCode.TRANSACTION_OPEN_LONG,
                        Resource.topic(ReservedNames.TRANSACTION_TOPIC),
                        "has " + old.size() + " old unfinished transaction(s): that of "
                                + oldest.getTransactionalId().replaceAll("\\p{C}", "?")
                                + " has blocked consumers, backups and mirrors for "
                                + Duration.ofMillis(nowMs - oldest.getStartTimeMs())
                                        .toMinutes() + " minutes",
                        "run 'tidemark transaction list --older-than " + OLD.toMinutes()
                                + "m', then restart the producer or use 'tidemark transaction abort'"));
    }

    /** Compares the state topic with the user topics, if it is among {@code topics}. Pure. */
    static Optional<Finding> durability(
            List<TopicDescription> topics, Function<TopicDescription, Map<String, String>> configs) {
        return topics.stream()
                .filter(topic -> topic.getName().equals(ReservedNames.TRANSACTION_TOPIC))
                .findAny()
                .flatMap(state -> {
                    Durability own = Durability.of(state, configs.apply(state));
                    List<String> safer = new ArrayList<>();
                    Durability needed = own;
                    for (TopicDescription topic : topics) {
                        Durability other = Durability.of(topic, configs.apply(topic));
                        if (!ReservedNames.isInternalTopic(topic.getName())
                                && !own.max(other).equals(own)) {
                            safer.add(topic.getName());
                            needed = needed.max(other);
                        }
                    }
                    return safer.isEmpty() ? Optional.empty() : Optional.of(lessDurable(safer, needed));
                });
    }

    private static Finding lessDurable(List<String> safer, Durability needed) {
        return new Finding(
                FindingCode.TRANSACTION_STATE_LESS_DURABLE,
                Resource.topic(ReservedNames.TRANSACTION_TOPIC),
                "is less durable than " + Names.some(safer.stream().sorted().toList(), NAMED_MAX)
                        + ": a failure that their records survive can lose a transaction's outcome",
                "if they are written in transactions, run 'tidemark topic alter " + ReservedNames.TRANSACTION_TOPIC
                        + "' to give it "
                        + needed.replicas + " replica(s), min.insync.replicas=" + needed.minIsr
                        + (needed.minRacks > 1 ? ", min.insync.racks=" + needed.minRacks : "")
                        + (needed.isFlushed ? " and durability=flushed" : ""));
    }

    /** That of a topic's weakest partition. */
    private record Durability(int replicas, int minIsr, int minRacks, boolean isFlushed) {
        static Durability of(TopicDescription topic, Map<String, String> configs) {
            List<PartitionRecord> partitions = topic.getPartitionsList();
            int replicas = partitions.stream()
                    .mapToInt(partition -> partition.getReplicasCount() - partition.getAddingCount())
                    .min()
                    .orElse(1);
            int minIsr = partitions.stream()
                    .mapToInt(PartitionRecord::getMinIsr)
                    .min()
                    .orElse(1);
            int minRacks = partitions.stream()
                    .mapToInt(PartitionRecord::getMinRacks)
                    .min()
                    .orElse(0);
            return new Durability(
                    replicas, Math.min(replicas, minIsr), minRacks, "flushed".equals(configs.get("durability")));
        }

        Durability max(Durability other) {
            return new Durability(
                    Math.max(replicas, other.replicas),
                    Math.max(minIsr, other.minIsr),
                    Math.max(minRacks, other.minRacks),
                    isFlushed || other.isFlushed);
        }
    }
}
