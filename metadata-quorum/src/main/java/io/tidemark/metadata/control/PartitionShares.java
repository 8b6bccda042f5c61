// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.AddWithinShare;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.security.FairShare;
import io.tidemark.security.SecurityNames;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.PartitionCreatorRecord;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the partitions of every broker within its limit, and those that a user adds within its {@link FairShare}. A deleted topic
 * counts until it is purged, since its replicas take memory. To make room, the caller's deleted topics are purged early, those first
 * whose grace period ends soonest.
 */
public final class PartitionShares {
    private final ClusterDraft cluster;
    private final AddWithinShare command;
    private final Map<Integer, Long> used;
    private final Map<Integer, Long> held;

    private PartitionShares(ClusterDraft cluster, AddWithinShare command) {
        this.cluster = cluster;
        this.command = command;
        Collection<TopicImage> topics = cluster.before().topics().values();
        this.used = byBroker(topics.stream().flatMap(topic -> topic.partitions().stream()));
        this.held = byBroker(topics.stream().flatMap(this::ownPartitions));
    }

    /** Whether an answer is a refusal by this rule. No other refusal of an addition names a partition. */
    public static boolean isRefusal(CommandAnswer answer) {
        return answer.error() == ErrorCode.ERROR_CODE_INVALID_PARTITIONS
                && !answer.partitions().isEmpty();
    }

    static Decision decide(ClusterDraft cluster, AddWithinShare command) {
        Decision unlimited = ClusterController.applyRule(cluster, command.addition());
        ClusterDelta delta = unlimited.delta();
        if (delta == null) {
            return unlimited;
        }
        PartitionShares shares = new PartitionShares(cluster, command);
        for (TopicImage topic : delta.newTopics()) {
            Decision refusal = shares.add(topic);
            if (refusal != null) {
                return refusal;
            }
        }
        return cluster.done(unlimited.answer());
    }

    private @Nullable Decision add(TopicImage topic) {
        TopicImage before = cluster.before().topics().get(topic.topicId());
        int first = before == null ? 0 : before.partitions().size();
        List<PartitionImage> added =
                topic.partitions().subList(first, topic.partitions().size());
        Map<Integer, Long> receivers = byBroker(added.stream());
        count(used, added.stream(), 1);
        count(held, added.stream(), 1);
        Deque<TopicImage> purgeable = purgeable();
        for (int brokerId : receivers.keySet()) {
            for (Iterator<TopicImage> next = purgeable.iterator(); !fits(brokerId) && next.hasNext(); ) {
                TopicImage deleted = next.next();
                if (deleted.partitions().stream()
                        .anyMatch(each -> each.replicas().contains(brokerId))) {
                    next.remove();
                    purge(deleted);
                }
            }
            if (!fits(brokerId)) {
                return refusal(new PartitionKey(topic.topicId(), first), brokerId);
            }
        }
        if (!isExempt()) {
            cluster.put(
                    AddWithinShare.CREATORS,
                    PartitionCreatorRecord.newBuilder()
                            .setTopicId(Uuids.toBytes(topic.topicId()))
                            .setFirstPartition(first)
                            .setPartitionCount(added.size())
                            .setUser(command.user())
                            .build());
        }
        ReplicaGrowth.record(cluster, topic, command.growthFactor());
        return null;
    }

    private boolean isExempt() {
        return command.user().equals(FairShare.EXEMPT);
    }

    private boolean fits(int brokerId) {
        long all = used.getOrDefault(brokerId, 0L);
        return isExempt()
                ? all <= command.brokerPartitions()
                : FairShare.allows(held.getOrDefault(brokerId, 0L), all, command.brokerPartitions());
    }

    /** A user must not be able to end the grace period of another's topic. */
    private Deque<TopicImage> purgeable() {
        return cluster.before().topics().values().stream()
                .filter(topic -> topic.isDeleted() && cluster.featureLevel() >= FeatureLevel.SAFE_DEFAULTS)
                .filter(topic -> isExempt()
                        || ownPartitions(topic).count() == topic.partitions().size())
                .sorted(Comparator.comparingLong(TopicImage::purgeAtMs))
                .collect(Collectors.toCollection(ArrayDeque::new));
    }

    private void purge(TopicImage topic) {
        cluster.delete(topic.topicId());
        count(used, topic.partitions().stream(), -1);
        count(held, ownPartitions(topic), -1);
    }

    private Decision refusal(PartitionKey first, int brokerId) {
        String excess = isExempt()
                ? "broker " + brokerId + " would have " + used.get(brokerId) + " partitions"
                : SecurityNames.USER_PREFIX + command.user() + " has used up its share of the partitions of broker "
                        + brokerId + ": it would have " + held.get(brokerId) + " of " + used.get(brokerId);
        String message = excess + ", and max.broker.partitions is " + command.brokerPartitions()
                + "; use fewer partitions, delete unused topics, add brokers, or raise that setting or the heap";
        ErrorCode error = ErrorCode.ERROR_CODE_INVALID_PARTITIONS;
        List<CommandAnswer.PartitionOutcome> refused = List.of(new CommandAnswer.PartitionOutcome(first, error, null));
        return new Decision(
                null, new CommandAnswer(error, message, cluster.before().index(), -1, null, refused, -1));
    }

    /** The partitions of a topic that the command's user has added. */
    private Stream<PartitionImage> ownPartitions(TopicImage topic) {
        UUID id = topic.topicId();
        return cluster
                .before()
                .rows(AddWithinShare.CREATORS)
                .subMap(new PartitionKey(id, 0), new PartitionKey(id, Integer.MAX_VALUE))
                .values()
                .stream()
                .filter(row -> row.getUser().equals(command.user()))
                .flatMap(row -> {
                    int end = row.getFirstPartition() + row.getPartitionCount();
                    return end > topic.partitions().size()
                            ? Stream.empty()
                            : topic.partitions().subList(row.getFirstPartition(), end).stream();
                });
    }

    private static void count(Map<Integer, Long> counts, Stream<PartitionImage> partitions, long sign) {
        partitions.forEach(partition -> partition.replicas().forEach(id -> counts.merge(id, sign, Long::sum)));
    }

    private static Map<Integer, Long> byBroker(Stream<PartitionImage> partitions) {
        return partitions
                .flatMap(partition -> partition.replicas().stream())
                .collect(Collectors.groupingBy(Function.identity(), TreeMap::new, Collectors.counting()));
    }
}
