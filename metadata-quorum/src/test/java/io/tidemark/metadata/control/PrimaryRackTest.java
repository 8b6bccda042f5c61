// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.AddPartitions;
import io.tidemark.metadata.command.ClusterCommand.AlterConfigs;
import io.tidemark.metadata.command.ClusterCommand.ConfigChange;
import io.tidemark.metadata.command.ClusterCommand.CreateTopic;
import io.tidemark.metadata.command.ClusterCommand.UnregisterBroker;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.RequestStop;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Sites;
import io.tidemark.v1.BalancerMode;
import io.tidemark.v1.ErrorCode;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrimaryRackTest {
    @ParameterizedTest
    @CsvSource({
        "eeee, e, 'racks [e], and it needs exactly two'",
        "eewwnn, e, use min.insync.racks=2",
        "eeww-, e, broker 4 has no rack",
        "eeew, e, site w would have 1 broker(s)",
        "eeww, n, 'one of the sites [e, w]'",
        "eeww, '', 'to turn it off, remove it'"
    })
    void refusesBrokersThatCannotSurviveASite(String racks, String primary, String reason) {
        TwoSites sites = TwoSites.of(racks);

        assertThat(sites.set("primary.rack", primary).message()).contains(reason);
        assertThat(sites.cluster.image.clusterConfigs()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "e, rack e has 1 of the 1 voters",
        "e w w, rack w has 2 of the 3 voters",
        "e e w n, rack e has 2 of the 4 voters",
        "e n n, rack n has 2 of the 3 voters",
        "'e w ', the rack of voter 102 is not known"
    })
    void refusesVotersThatCannotSurviveASite(String racks, String reason) {
        TwoSites sites = TwoSites.of("eeww");
        sites.voters(racks.split(" ", -1));

        assertThat(sites.set("primary.rack", "e").message()).contains(reason);
    }

    @Test
    void refusesATopicWhoseHalfDoesNotFitASite() {
        TwoSites sites = TwoSites.of("eeeeww");
        sites.world.topic("wide", 1, 6);

        assertThat(sites.set("primary.rack", "e").message()).contains("site w", "topic wide needs 3");
    }

    @Test
    void waitsForTheEndOfARollingUpgrade() {
        TestCluster cluster = TestCluster.of(0);
        cluster.ok(new ClusterCommand.UpgradeFeatures(11));

        assertThat(cluster.submit(new AlterConfigs(List.of(new ConfigChange(null, "primary.rack", "e"))))
                        .message())
                .contains("needs feature level 12");
    }

    @Test
    void belongsToTheClusterAndNamesOnlyThePrimary() {
        TwoSites sites = TwoSites.of("eeww").primary("e");
        UUID topic = sites.world.topic("orders", 1, 4);

        assertThat(sites.cluster
                        .submit(new AlterConfigs(List.of(new ConfigChange(topic, "primary.rack", "e"))))
                        .message())
                .contains("without a topic");
        assertThat(sites.set(Sites.SECONDARY_RACK, "n").isOk()).isFalse();
        assertThat(sites.set(Sites.SECONDARY_RACK, null).isOk()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"eeeww, 1, e", "eeeww, 2, ew", "eeeww, 3, eew", "eeeww, 4, eeww", "eeeww, 5, eeeww", "eewww, 5, eewww"})
    void placesHalfInEachSite(String racks, int factor, String layout) {
        TwoSites sites = TwoSites.of(racks).primary("e");
        sites.world.topic("orders", 6, factor);

        assertThat(sites.layouts()).containsOnly(layout);
    }

    @Test
    void refusesAFactorThatASiteCannotHold() {
        TwoSites sites = TwoSites.of("eeeeww").primary("e");

        assertThat(sites.cluster
                        .submit(new CreateTopic("wide", TestCluster.TOPIC, 1, 6, new TreeMap<>(), List.of()))
                        .message())
                .contains("needs 3 brokers in each site, but w has 2");
    }

    @ParameterizedTest
    @CsvSource({"0, 1, w", "2, 3, e"})
    void placesNewPartitionsInASiteThatIsAway(int one, int other, String survivor) {
        TwoSites sites = TwoSites.of("eeww").primary("e");
        sites.cluster.fence(one, other);

        sites.cluster.ok(new AddPartitions(sites.world.topic("orders", 2, 4), 4, List.of()));

        assertThat(sites.layouts()).hasSize(4).containsOnly("eeww");
        assertThat(sites.sites(sites.leaders())).isEqualTo(survivor.repeat(4));
        assertThat(sites.layout(new PartitionKey(sites.world.topic("single", 1, 1), 0)))
                .isEqualTo(survivor);
    }

    @Test
    void refusesExplicitAssignmentsThatBreakTheRule() {
        TwoSites sites = TwoSites.of("eeww").primary("e");
        UUID topic = sites.partition("orders", 1, 2).topicId();

        assertThat(sites.cluster
                        .submit(new CreateTopic(
                                "other", TestCluster.TOPIC, 1, 2, new TreeMap<>(), List.of(List.of(0, 1))))
                        .message())
                .contains("2 of 2 are in e");
        assertThat(sites.cluster
                        .submit(new AddPartitions(topic, 2, List.of(List.of(2, 0))))
                        .message())
                .contains("must come first; use [0, 2]");
    }

    @Test
    void aSwitchoverMovesLeadersEvenlyAndCopiesNothing() {
        TwoSites sites = TwoSites.of("eeewww").primary("e");
        IntStream.range(0, 6).forEach(number -> sites.world.topic("t" + number, 1, 4));
        sites.world.topic("odd", 3, 3);
        List<PartitionImage> before = sites.world.partitions();

        sites.primary("w");

        assertThat(sites.leaders()).containsExactlyInAnyOrder(3, 3, 3, 4, 4, 4, 5, 5, 5);
        assertThat(sites.layouts()).containsOnly("wwee", "wee");
        sites.world.assertSettled();
        assertThat(sites.world.moves).isEmpty();
        assertThat(sites.primary("e").leaders())
                .isEqualTo(before.stream().map(PartitionImage::leader).toList());
    }

    @Test
    void thePrimaryLeadsOnlyOnceOneOfItsReplicasIsInSync() {
        TwoSites sites = TwoSites.of("eeww").primary("e");
        PartitionKey key = sites.partition("orders", 0, 1, 2, 3);
        sites.cluster.fence(2, 3);
        sites.primary("w");
        sites.cluster.unfence(3);

        sites.returnLeaders();
        assertThat(sites.leaders()).containsExactly(0);

        sites.world.run(1);
        sites.returnLeaders();
        assertThat(sites.leaders()).containsExactly(3);
        assertThat(sites.cluster.partition(key).replicas()).containsExactly(2, 3, 0, 1);
        assertThat(PreferredLeaders.toMove(sites.cluster.image, 0, 10)).isEmpty();
    }

    @Test
    void aSwitchoverKeepsARunningMoveAndItsCancellationInOrder() {
        TwoSites sites = TwoSites.of("eeewww").primary("e");
        PartitionKey key = sites.partition("orders", 0, 1, 3, 4);
        sites.reassign(key, false, 0, 1, 5, 4);

        sites.primary("w");
        assertThat(sites.cluster.partition(key).target()).containsExactly(5, 4, 0, 1);
        assertThat(sites.leaders()).containsExactly(4);

        sites.reassign(key, false);
        assertThat(sites.layout(key)).isEqualTo("wwee");
    }

    @Test
    void aPlanThatBreaksTheRuleNeedsForceAndThenStays() {
        TwoSites sites = new TwoSites(BalancerMode.BALANCER_MODE_BALANCE, "eeeww").primary("e");
        PartitionKey key = sites.partition("orders", 0, 3);

        assertThat(sites.reassign(key, false, 0, 1)).isEqualTo(ErrorCode.ERROR_CODE_INVALID_CONFIG);
        assertThat(sites.reassign(key, false, 3, 0)).isEqualTo(ErrorCode.ERROR_CODE_INVALID_CONFIG);
        assertThat(sites.reassign(key, true, 0, 1)).isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
        sites.world.run(10);

        assertThat(sites.layout(key)).isEqualTo("ee");
        assertThat(sites.reassign(key, false, 0, 2)).isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
        assertThat(RackSpread.broken(sites.cluster.image)).containsExactly(key);
        assertThat(sites.sites(RackSpread.plan(sites.cluster.image).get(0).replicas()))
                .isEqualTo("ew");
    }

    @Test
    void aBrokerMustRegisterInItsSite() {
        TwoSites sites = TwoSites.of("eeww").primary("e");
        sites.partition("orders", 0, 2);
        sites.cluster.fence(0, 1);
        Function<Integer, Function<String, String>> register = id -> rack -> sites.cluster
                .submit(sites.cluster.registration(id, -1, false, rack, List.of()))
                .message();

        assertThat(register.apply(4).apply("n")).contains("broker.rack=n", "sites [e, w]");
        assertThat(register.apply(0).apply("")).contains("no broker.rack");
        assertThat(register.apply(0).apply("w")).contains("holds replicas for site e");
        assertThat(register.apply(1).apply("w")).isEmpty();

        sites.primary(null);
        assertThat(register.apply(4).apply("n")).isEmpty();
    }

    @Test
    void aRollingRestartKeepsAReplicaInSyncInEachSite() {
        TwoSites sites = TwoSites.of("eeww").primary("e");
        sites.partition("orders", 0, 1, 2, 3);
        sites.partition("pair", 1, 3);
        Function<Integer, CommandAnswer> stop = id ->
                sites.cluster.submit(new RequestStop(id, sites.cluster.life(id).brokerEpoch(), 0, List.of(), 0));
        sites.cluster.restartKilled(0);

        assertThat(stop.apply(1).message()).contains("orders-0 would have no in-sync replica in this broker's site");

        sites.world.run(1);
        assertThat(stop.apply(1).isOk()).isTrue();
    }

    @Test
    void aSiteOutlastsItsBrokers() {
        TwoSites sites = TwoSites.of("eeww").primary("e");
        sites.cluster.fence(0, 1);
        List.of(0, 1).forEach(id -> sites.cluster.ok(new UnregisterBroker(sites.cluster.life(id))));

        sites.primary("w");

        assertThat(Sites.names(sites.cluster.image)).containsExactly("w", "e");
    }

    @Test
    void theMinimumOfRacksCanBeLoweredAndRaisedWhileASiteIsAway() {
        TwoSites sites = TwoSites.of("eeww").primary("e");
        sites.set("min.insync.racks", "2");
        sites.world.topic("old", 1, 4);
        sites.cluster.fence(0, 1);
        sites.world.topic("new", 1, 4);
        Predicate<PartitionImage> commits = each -> each.meetsMinimum(each.isr());
        assertThat(sites.world.partitions()).noneMatch(commits);

        assertThat(sites.set("min.insync.racks", "1").isOk()).isTrue();
        assertThat(sites.world.partitions()).allMatch(commits).allMatch(each -> each.elr()
                .isEmpty());

        assertThat(sites.set("min.insync.racks", "2").isOk()).isTrue();
        assertThat(sites.world.partitions()).noneMatch(commits);
        assertThat(sites.set("min.insync.racks", "3").isOk()).isFalse();

        sites.cluster.unfence(0);
        sites.world.run(1);
        assertThat(sites.world.partitions()).allMatch(commits);
    }
}
