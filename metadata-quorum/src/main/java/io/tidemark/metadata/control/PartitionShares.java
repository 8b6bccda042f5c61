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
import io.tidemark.v1.PartitionLimitRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the partitions of every broker within its limit, and those that a user adds within its {@link FairShare}. Deleted topics
 * have a second limit of the same size, so they block no new topic, and even the deletion of all topics can be undone. An addition
 * purges those of its caller that exceed it, first those whose grace period ends soonest.
 */
public final class PartitionShares {
    private final ClusterDraft cluster;
    private final AddWithinShare command;
    private final Usage live = new Usage();
    private final Usage deleted = new Usage();
    private final List<TopicImage> purgeable = new ArrayList<>();

    private PartitionShares(ClusterDraft cluster, AddWithinShare command) {
        this.cluster = cluster;
        this.command = command;
        for (TopicImage topic : cluster.before().topics().values()) {
            boolean isApart = topic.isDeleted() && cluster.featureLevel() >= FeatureLevel.SAFE_DEFAULTS;
            (isApart ? deleted : live).count(topic, 1);
            // A user must not be able to end the grace period of another's topic.
            if (isApart
                    && (isExempt()
                            || ownPartitions(topic).count()
                                    == topic.partitions().size())) {
                purgeable.add(topic);
            }
        }
        purgeable.sort(Comparator.comparingLong(TopicImage::purgeAtMs));
    }

    /** The replicas on each broker: all of them, and those that the command's user has added. */
    private final class Usage {
        private final Map<Integer, Long> used = new TreeMap<>();
        private final Map<Integer, Long> held = new TreeMap<>();

        void count(TopicImage topic, long sign) {
            PartitionShares.count(used, topic.partitions().stream(), sign);
            PartitionShares.count(held, ownPartitions(topic), sign);
        }

        boolean fits(int brokerId) {
            long all = used.getOrDefault(brokerId, 0L);
            return isExempt()
                    ? all <= limit(brokerId)
                    : FairShare.allows(held.getOrDefault(brokerId, 0L), all, limit(brokerId));
        }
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
        boolean isUndeleted = before != null && before.isDeleted() && !topic.isDeleted();
        int first = before == null || isUndeleted ? 0 : before.partitions().size();
        List<PartitionImage> added =
                topic.partitions().subList(first, topic.partitions().size());
        count(live.used, added.stream(), 1);
        count(live.held, isUndeleted ? ownPartitions(topic) : added.stream(), 1);
        for (int brokerId : brokersOf(added)) {
            if (!live.fits(brokerId)) {
                return refusal(new PartitionKey(topic.topicId(), first), brokerId);
            }
        }
        if (isUndeleted) {
            return null;
        }
        purgeExcess();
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

    private int limit(int brokerId) {
        PartitionLimitRecord own = cluster.before().rows(AddWithinShare.LIMITS).get(brokerId);
        return own == null ? command.brokerPartitions() : own.getPartitions();
    }

    private boolean isExempt() {
        return command.user().equals(FairShare.EXEMPT);
    }

    private void purgeExcess() {
        for (TopicImage topic : purgeable) {
            if (!brokersOf(topic.partitions()).stream().allMatch(deleted::fits)) {
                cluster.delete(topic.topicId());
                deleted.count(topic, -1);
            }
        }
        purgeable.clear();
    }

    private Decision refusal(PartitionKey first, int brokerId) {
        String excess = isExempt()
                ? "broker " + brokerId + " would have " + live.used.get(brokerId) + " partitions"
                : SecurityNames.USER_PREFIX + command.user() + " has used up its share of the partitions of broker "
                        + brokerId + ": it would have " + live.held.get(brokerId) + " of " + live.used.get(brokerId);
        String message = excess + ", and max.broker.partitions is " + limit(brokerId)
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

    private static List<Integer> brokersOf(List<PartitionImage> partitions) {
        return partitions.stream()
                .flatMap(partition -> partition.replicas().stream())
                .distinct()
                .sorted()
                .toList();
    }
}
