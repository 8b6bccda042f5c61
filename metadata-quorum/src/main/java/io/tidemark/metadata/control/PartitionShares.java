// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.AddWithinShare;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.security.FairShare;
import io.tidemark.security.SecurityNames;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.PartitionCreatorRecord;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps the partitions that a user adds within its {@link FairShare} of every broker. Deleted topics count until they are purged. */
public final class PartitionShares {

    private PartitionShares() {}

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
        ClusterImage image = cluster.before();
        Map<Integer, Long> used =
                byBroker(image.topics().values().stream().flatMap(topic -> topic.partitions().stream()));
        Map<Integer, Long> held = byBroker(partitionsOf(command.user(), image));
        for (TopicImage topic : delta.newTopics()) {
            TopicImage before = image.topics().get(topic.topicId());
            int first = before == null ? 0 : before.partitions().size();
            List<PartitionImage> added =
                    topic.partitions().subList(first, topic.partitions().size());
            for (Map.Entry<Integer, Long> broker : byBroker(added.stream()).entrySet()) {
                long own = held.getOrDefault(broker.getKey(), 0L) + broker.getValue();
                long all = used.getOrDefault(broker.getKey(), 0L) + broker.getValue();
                if (!FairShare.allows(own, all, command.brokerPartitions())) {
                    return refusal(
                            image,
                            new PartitionKey(topic.topicId(), first),
                            SecurityNames.USER_PREFIX + command.user()
                                    + " has used up its share of the partitions of broker " + broker.getKey()
                                    + ": it would have "
                                    + own + " of " + all + ", and max.broker.partitions is "
                                    + command.brokerPartitions()
                                    + "; use fewer partitions, purge unused topics, or raise that setting");
                }
            }
            cluster.put(
                    AddWithinShare.CREATORS,
                    PartitionCreatorRecord.newBuilder()
                            .setTopicId(Uuids.toBytes(topic.topicId()))
                            .setFirstPartition(first)
                            .setPartitionCount(added.size())
                            .setUser(command.user())
                            .build());
        }
        return cluster.done(unlimited.answer());
    }

    private static Decision refusal(ClusterImage image, PartitionKey first, String message) {
        ErrorCode error = ErrorCode.ERROR_CODE_INVALID_PARTITIONS;
        List<CommandAnswer.PartitionOutcome> refused = List.of(new CommandAnswer.PartitionOutcome(first, error, null));
        return new Decision(null, new CommandAnswer(error, message, image.index(), -1, null, refused, -1));
    }

    private static Stream<PartitionImage> partitionsOf(String user, ClusterImage image) {
        return image.rows(AddWithinShare.CREATORS).values().stream()
                .filter(row -> row.getUser().equals(user))
                .flatMap(row -> {
                    TopicImage topic = image.topics().get(Uuids.of(row.getTopicId()));
                    int end = row.getFirstPartition() + row.getPartitionCount();
                    return topic == null || end > topic.partitions().size()
                            ? Stream.empty()
                            : topic.partitions().subList(row.getFirstPartition(), end).stream();
                });
    }

    private static Map<Integer, Long> byBroker(Stream<PartitionImage> partitions) {
        return partitions
                .flatMap(partition -> partition.replicas().stream())
                .collect(Collectors.groupingBy(Function.identity(), TreeMap::new, Collectors.counting()));
    }
}
