// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.AddWithinShare;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ClusterImages;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.Tables;
import io.tidemark.security.FairShare;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class PartitionSharesTest {
    private ClusterImage image = new ClusterImage(
            0,
            "c",
            TestCluster.of(3).image.brokers(),
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            0,
            FeatureLevel.LATEST,
            Tables.EMPTY);

    @Test
    void aUserThatHasTakenItsShareIsNamedAndLeavesRoom() {
        assertThat(add("greedy", topic("a", 850, 3)).isOk()).isTrue();

        CommandAnswer refused = add("greedy", topic("b", 20, 3));
        assertThat(refused).matches(PartitionShares::isRefusal);
        assertThat(new CommandAnswer(refused.error(), "reworded", 0, -1, null, refused.partitions(), -1))
                .matches(PartitionShares::isRefusal);
        assertThat(refused.message()).startsWith("User:greedy has used up its share");
        assertThat(image.topic("b")).isNull();
        assertThat(add("tenant", topic("b", 100, 3)).isOk()).isTrue();
    }

    @Test
    void addedPartitionsCountForTheUserThatAddedThem() {
        add("tenant", topic("a", 1, 3));
        assertThat(add("greedy", new ClusterCommand.AddPartitions(id("a"), 850, List.of()))
                        .isOk())
                .isTrue();

        assertThat(add("greedy", new ClusterCommand.AddPartitions(id("a"), 900, List.of())))
                .matches(PartitionShares::isRefusal);
        assertThat(add("tenant", new ClusterCommand.AddPartitions(id("a"), 900, List.of()))
                        .isOk())
                .isTrue();
    }

    @Test
    void anAssignmentCannotFillOneBroker() {
        var onOne = new ClusterCommand.CreateTopic(
                "a", id("a"), 900, 1, new TreeMap<>(), Collections.nCopies(900, List.of(1)));

        assertThat(add("greedy", onOne)).matches(PartitionShares::isRefusal);
        assertThat(add("greedy", topic("a", 900, 1)).isOk()).isTrue();
    }

    @Test
    void aRetryIsNotCountedTwiceAndAPurgeReturnsTheShare() {
        add("greedy", topic("a", 800, 3));
        assertThat(add("greedy", topic("a", 800, 3)).isOk()).isTrue();
        apply(new ClusterCommand.DeleteTopic(id("a"), 0L));
        assertThat(image.rows(AddWithinShare.CREATORS)).isEmpty();

        assertThat(add("greedy", topic("b", 800, 3)).isOk()).isTrue();
    }

    @Test
    void theLimitBindsACallerWithoutAShare() {
        assertThat(add(FairShare.EXEMPT, topic("a", 1_000, 3)).isOk()).isTrue();

        CommandAnswer refused = add(FairShare.EXEMPT, new ClusterCommand.AddPartitions(id("a"), 1_001, List.of()));

        assertThat(refused).matches(PartitionShares::isRefusal);
        assertThat(refused.message()).contains("would have 1001 partitions", "max.broker.partitions is 1000");
    }

    @Test
    void eachBrokerHasTheLimitOfItsLastRegistration() {
        register(3, 10);
        register(4, 2_000);

        assertThat(add(FairShare.EXEMPT, placed("a", 10, 3)).isOk()).isTrue();
        assertThat(add(FairShare.EXEMPT, placed("b", 1, 3)).message())
                .contains("broker 3 would have 11 partitions", "max.broker.partitions is 10;");
        assertThat(add("tenant", placed("b", 1, 3))).matches(PartitionShares::isRefusal);
        assertThat(add(FairShare.EXEMPT, placed("c", 1_500, 4)).isOk()).isTrue();

        register(3, 11);
        assertThat(add(FairShare.EXEMPT, placed("b", 1, 3)).isOk()).isTrue();
    }

    private void register(int brokerId, int partitionLimit) {
        UUID incarnation = new UUID(brokerId, partitionLimit);
        assertThat(apply(new ClusterCommand.RegisterBroker(
                                brokerId,
                                incarnation,
                                new Endpoint("host", 1 + brokerId),
                                "",
                                new UUID(2, brokerId),
                                -1,
                                false,
                                List.of(),
                                incarnation,
                                ClusterCommand.RegisterBroker.NOT_OBSERVED,
                                FeatureLevel.LATEST,
                                partitionLimit))
                        .isOk())
                .isTrue();
    }

    /** Has one replica on the broker, and one on a live broker. */
    private static ClusterCommand placed(String name, int partitions, int brokerId) {
        List<List<Integer>> replicas = IntStream.range(0, partitions)
                .mapToObj(each -> List.of(each % 3, brokerId))
                .toList();
        return new ClusterCommand.CreateTopic(name, id(name), partitions, 2, new TreeMap<>(), replicas);
    }

    @Test
    void everyTopicOfAFullBrokerCanBeDeletedAndReplacedAndStillComesBack() {
        add(FairShare.EXEMPT, topic("precious", 1_000, 3));
        apply(new ClusterCommand.DeleteTopic(id("precious"), 1_000L));
        assertThat(add(FairShare.EXEMPT, topic("new", 1_000, 3)).isOk()).isTrue();
        ClusterCommand undelete = new ClusterCommand.UndeleteTopic(id("precious"), "");

        assertThat(add(FairShare.EXEMPT, undelete)).matches(PartitionShares::isRefusal);
        apply(new ClusterCommand.DeleteTopic(id("new"), 1_000L));
        assertThat(add(FairShare.EXEMPT, undelete).isOk()).isTrue();

        assertThat(image.topicIds()).containsOnlyKeys("precious");
    }

    @Test
    void deletedTopicsHaveALimitOfTheirOwnAndOnlyTheCallersOldestArePurgedForIt() {
        addAndDelete("tenant", "theirs", 100, 1_000);
        addAndDelete("greedy", "older", 500, 2_000);
        addAndDelete("greedy", "newer", 500, 3_000);

        assertThat(add("greedy", topic("huge", 900, 3))).matches(PartitionShares::isRefusal);
        assertThat(image.topics()).hasSize(3);
        addAndDelete("greedy", "a", 450, 4_000);
        assertThat(image.topics()).containsOnlyKeys(id("theirs"), id("newer"), id("a"));
        assertThat(add(FairShare.EXEMPT, topic("b", 300, 3)).isOk()).isTrue();
        assertThat(image.topics()).containsOnlyKeys(id("newer"), id("a"), id("b"));
    }

    private void addAndDelete(String user, String name, int partitions, long graceMs) {
        assertThat(add(user, topic(name, partitions, 3)).isOk()).isTrue();
        apply(new ClusterCommand.DeleteTopic(id(name), graceMs));
    }

    private CommandAnswer add(String user, ClusterCommand addition) {
        return apply(new AddWithinShare(user, 1_000, addition, 0));
    }

    private CommandAnswer apply(ClusterCommand command) {
        Decision decision = ClusterController.decide(image, command, new CommandContext(image.index() + 1, 0, 0, 0));
        if (decision.delta() != null) {
            image = ClusterImages.apply(image, Objects.requireNonNull(decision.delta()));
        }
        return decision.answer();
    }

    private static ClusterCommand topic(String name, int partitions, int replicas) {
        return new ClusterCommand.CreateTopic(name, id(name), partitions, replicas, new TreeMap<>(), List.of());
    }

    private static UUID id(String name) {
        return new UUID(1, name.hashCode());
    }
}
