// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.sites;

import static io.tidemark.benchmarks.sites.Site.EAST;
import static io.tidemark.benchmarks.sites.Site.THIRD;
import static io.tidemark.benchmarks.sites.Site.WEST;
import static io.tidemark.benchmarks.sites.StretchedCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.benchmarks.load.LoadProducer;
import io.tidemark.benchmarks.load.ProducerSettings;
import io.tidemark.benchmarks.load.RunTimes;
import io.tidemark.benchmarks.load.TopicSpec;
import io.tidemark.benchmarks.peer.Setup;
import io.tidemark.benchmarks.peer.SystemOptions;
import io.tidemark.client.TidemarkException;
import io.tidemark.diagnostics.Diagnostics;
import io.tidemark.diagnostics.Finding;
import io.tidemark.diagnostics.FindingCode;
import io.tidemark.v1.AlterBalancerRequest;
import io.tidemark.v1.ChangeQuorumRequest;
import io.tidemark.v1.Endpoint;
import io.tidemark.v1.PartitionRecord;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Five real nodes, 10 ms apart, go through one outage after another under Kafka's clients. Every record is accounted for after each. */
@Tag("full")
@Tag("root")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SiteCrossingsTest {
    private static final int ROUND_TRIP_MS = 10;
    private static final int SPARE = 6;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private SiteNetwork network;
    private StretchedCluster cluster;
    private CopyingApplication application;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException, InterruptedException {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
        Map<String, String> settings = Map.of(
                "offsets.topic.num.partitions",
                "2",
                "transaction.state.log.num.partitions",
                "2",
                "log.retention.check.interval.ms",
                "2000",
                "remote.log.storage.url",
                Files.createDirectory(directory.resolve("tier")).toString());
        Setup setup = new Setup(
                Setup.RELEASE_HOME, true, settings, new Setup.Kafka(Setup.KAFKA_VERSION, directory, false, Map.of()));
        network = new SiteNetwork();
        opened.push(network);
        network.connect(ROUND_TRIP_MS);
        cluster = new StretchedCluster(network, new SystemOptions(directory, "512m", null, setup));
        opened.push(cluster);
        cluster.start();
        for (String topic : CopyingApplication.TOPICS) {
            cluster.system().createTopic(new TopicSpec(topic, CopyingApplication.PARTITIONS), RunTimes.LIMIT);
        }
        application = new CopyingApplication(cluster.system().kafkaClientConfig());
        opened.push(application);
        application.awaitProgress();
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @ParameterizedTest(name = "{0}, with the controller in {1}")
    @CsvSource({"EAST, EAST", "EAST, THIRD", "WEST, WEST"})
    void aSiteIsKilled(Site lost, Site controller) throws Throwable {
        survives(controller, () -> killAndContinue(lost, other(lost)));
    }

    @ParameterizedTest(name = "{0}, with the controller in {1}")
    @CsvSource({"EAST, EAST", "EAST, WEST", "WEST, THIRD"})
    void aSiteIsSilent(Site lost, Site controller) throws Throwable {
        survives(controller, () -> silenceAndContinue(lost, other(lost)));
    }

    @ParameterizedTest(name = "{0}, with the controller in {1}")
    @CsvSource({"EAST, EAST", "EAST, WEST", "WEST, THIRD"})
    void aSiteLosesItsDisks(Site lost, Site controller) throws Throwable {
        survives(controller, () -> loseDisks(lost, other(lost)));
    }

    @Test
    void theLinkIsCut() throws Throwable {
        survives(THIRD, this::cut);
    }

    @Test
    void theLinkIsCutAndTheFencedSiteDies() throws Throwable {
        survives(EAST, () -> cutAndKill(false));
    }

    @Test
    void theLinkIsCutAndTheLeadingSiteDies() throws Throwable {
        survives(WEST, () -> cutAndKill(true));
    }

    @ParameterizedTest(name = "{0}, with the controller in {1}")
    @CsvSource({"EAST, EAST", "WEST, THIRD"})
    void aSiteCannotSendToTheOther(Site from, Site controller) throws Throwable {
        survives(controller, () -> cutOneWay(from, other(from)));
    }

    @Test
    void aBrokerOfTheControllersSiteDiesAndTheLinkIsCut() throws Throwable {
        survives(EAST, this::killABrokerAndCut);
    }

    /** The controller still hears a broker of its own site, so it does not take itself for isolated. */
    @Test
    void oneOfThreeBrokersOfTheControllersSiteDiesAndTheLinkIsCut() throws Throwable {
        survives(
                EAST,
                () -> withSpareBroker(() -> {
                    killABrokerAndCut();
                    network.heal();
                }));
    }

    @Test
    void theLinkFlaps() throws Throwable {
        survives(EAST, this::flap);
    }

    @Test
    void theThirdVoterIsLostAndThenASite() throws Throwable {
        survives(THIRD, this::loseTheQuorum);
    }

    @Test
    void thePrimaryReturnsFarBehind() throws Throwable {
        survives(EAST, this::returnFarBehind);
    }

    @Test
    void aTopicIsCreatedAndThePrimaryChangesWhileItIsAway() throws Throwable {
        survives(EAST, this::switchOver);
    }

    @Test
    void minInsyncRacksIsLoweredWhileASiteIsAway() throws Throwable {
        survives(EAST, this::lowerTheMinimum);
    }

    @Test
    void theLinkIsSlowerThanTheWrites() throws Throwable {
        survives(EAST, this::outrunTheLink);
    }

    @Test
    void aBrokerIsDecommissionedWhileItsSiteIsAway() throws Throwable {
        survives(EAST, () -> withSpareBroker(this::decommission));
    }

    @Test
    void aRollingRestartLeavesNoIsrInOneSite() throws Throwable {
        survives(EAST, this::restartAll);
    }

    @Test
    void aMirrorABackupAndTheTierContinueWithoutEitherSite() throws Throwable {
        try (OutsideCopies copies = new OutsideCopies(cluster, application)) {
            copies.start();
            copies.awaitCopies();
            survives(EAST, () -> {
                silenceAndContinue(EAST, WEST);
                copies.awaitCopies();
            });
            survives(WEST, () -> {
                killAndContinue(WEST, EAST);
                copies.awaitCopies();
            });
            copies.audit();
        }
    }

    private void survives(Site controller, Executable outage) throws Throwable {
        cluster.awaitPrimaryLeads();
        application.awaitProgress();
        cluster.moveController(controller);
        try {
            outage.execute();
        } finally {
            repair();
        }
        application.awaitProgress();
        application.audit();
    }

    private static Site other(Site site) {
        return site == EAST ? WEST : EAST;
    }

    private void repair() throws IOException, InterruptedException {
        network.connect(ROUND_TRIP_MS);
        cluster.system().start();
        cluster.awaitInSync();
    }

    private void kill(Site site) {
        List<ProcessHandle> nodes =
                site.nodes().stream().map(cluster.system()::node).toList();
        nodes.forEach(ProcessHandle::destroyForcibly);
        nodes.forEach(node -> node.onExit().join());
    }

    private void continueIn(Site site) throws InterruptedException {
        await(site.rack() + " as the only leader", () -> cluster.leadsAlone(site));
        application.awaitProgress();
    }

    private void killAndContinue(Site lost, Site other) throws InterruptedException {
        kill(lost);
        continueIn(other);
    }

    private void silenceAndContinue(Site lost, Site other) throws IOException, InterruptedException {
        network.silence(lost);
        continueIn(other);
    }

    private void loseDisks(Site lost, Site other) throws IOException, InterruptedException {
        killAndContinue(lost, other);
        for (int nodeId : lost.nodes()) {
            cluster.system().replaceDisk(nodeId);
        }
        cluster.system().start();
        URI voter = URI.create("//" + cluster.system().address(lost.voter()));
        ChangeQuorumRequest add = ChangeQuorumRequest.newBuilder()
                .setAdd(Endpoint.newBuilder().setHost(lost.host()).setPort(voter.getPort()))
                .build();
        await("the new voter", () -> !cluster.admin(other).changeQuorum(add).isEmpty());
    }

    private void cut() throws IOException, InterruptedException {
        network.cut(EAST, WEST);
        continueInOneSite();
    }

    private void cutOneWay(Site from, Site to) throws IOException, InterruptedException {
        network.cutOneWay(from, to);
        continueInOneSite();
    }

    private void continueInOneSite() throws InterruptedException {
        await("one site that leads", () -> Site.WITH_BROKERS.stream().anyMatch(cluster::leadsAlone));
        application.awaitProgress();
    }

    private void cutAndKill(boolean killsLeaders) throws IOException, InterruptedException {
        cut();
        Site leading = cluster.leadsAlone(EAST) ? EAST : WEST;
        Site fenced = leading == EAST ? WEST : EAST;
        if (killsLeaders) {
            kill(leading);
            // The fenced site lacks acknowledged records, so it must elect nobody.
            await("offline partitions", () -> cluster.allPartitions(fenced, each -> each.getLeader() < 0));
        } else {
            killAndContinue(fenced, leading);
        }
    }

    private void killABrokerAndCut() throws IOException, InterruptedException {
        cluster.system().node(2).destroyForcibly();
        await(
                "an ISR without broker 2",
                () -> cluster.allPartitions(WEST, each -> !each.getIsrList().contains(2)));
        network.cut(EAST, WEST);
        continueIn(WEST);
    }

    private void flap() throws IOException, InterruptedException {
        for (int seconds : List.of(1, 3, 2, 4, 1)) {
            network.cut(EAST, WEST);
            application.awaitAttempts(seconds);
            network.heal();
            application.awaitAttempts(2);
        }
    }

    private void loseTheQuorum() throws InterruptedException {
        kill(THIRD);
        application.awaitProgress();
        kill(EAST);
        application.awaitAttempts(5);
    }

    private void returnFarBehind() throws IOException, InterruptedException {
        cluster.system().createTopic(new TopicSpec("bulk", 1), RunTimes.LIMIT);
        killAndContinue(EAST, WEST);
        byte[] value = new byte[100_000];
        try (LoadProducer producer = cluster.system().withOwnClients().producer(new ProducerSettings(1 << 20, 5))) {
            for (int i = 0; i < 2_000; i++) {
                producer.send("bulk", 0, value, failure -> {});
            }
            producer.flush();
        }
        network.connect(50);
        cluster.system().start();
        cluster.awaitPrimaryLeads();
        cluster.system().deleteTopic("bulk");
    }

    private void switchOver() throws IOException, InterruptedException {
        killAndContinue(EAST, WEST);
        set(WEST, "primary.rack", "west");
        assertThat(cluster.admin(WEST).createTopic("new", 2, 4, Map.of()).getPartitionsList())
                .allSatisfy(partition -> assertThat(partition.getReplicasList()).containsExactlyInAnyOrder(1, 2, 3, 4));
        repair();
        assertThat(cluster.partitions(WEST)).allMatch(partition -> WEST.nodes().contains(partition.getLeader()));
        set(WEST, "primary.rack", "east");
    }

    private void lowerTheMinimum() throws IOException, InterruptedException {
        cluster.system().createTopic(new TopicSpec("refused", 1), RunTimes.LIMIT);
        set(EAST, "min.insync.racks", "2");
        kill(WEST);
        await("east as the only leader", () -> cluster.leadsAlone(EAST));
        try (var producer = application.producer(Map.of("enable.idempotence", false, "retries", 0))) {
            assertThatThrownBy(() ->
                            producer.send(new ProducerRecord<>("refused", 0)).get())
                    .hasCauseInstanceOf(NotEnoughReplicasException.class);
        }
        set(EAST, "min.insync.racks", "1");
        application.awaitProgress();
        repair();
        set(EAST, "min.insync.racks", "2");
        application.awaitProgress();
        set(EAST, "min.insync.racks", "1");
    }

    /** A producer with {@code acks=1} does not wait for the link, so the other site falls behind. */
    private void outrunTheLink() throws IOException, InterruptedException {
        cluster.system().createTopic(new TopicSpec("flood", 1), RunTimes.LIMIT);
        network.limit(EAST, WEST, 500_000);
        Map<String, Object> config = new HashMap<>(cluster.system().kafkaClientConfig());
        config.put("acks", "1");
        byte[] value = new byte[100_000];
        try (var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
            await("a report of the site that is behind", () -> {
                for (int i = 0; i < 5; i++) {
                    producer.send(new ProducerRecord<>("flood", value)).get();
                }
                return new Diagnostics(cluster.admin(EAST))
                        .health().stream().map(Finding::code).anyMatch(FindingCode.SITE_OUT_OF_SYNC::equals);
            });
        }
        application.awaitProgress();
        repair();
        cluster.system().deleteTopic("flood");
    }

    private void withSpareBroker(Executable outage) throws Throwable {
        try (SideProcesses spare = new SideProcesses(cluster.system())) {
            spare.startBroker(SPARE, EAST, network);
            await("the spare broker", () -> cluster.admin(WEST).describeCluster().getBrokersList().stream()
                    .anyMatch(broker -> broker.getBrokerId() == SPARE && !broker.getFenced()));
            outage.execute();
        }
        await("the end of the spare broker", () -> {
            cluster.admin(WEST).unregisterBroker(SPARE);
            return true;
        });
    }

    /** Broker 2's replicas wait for a spare broker of their own site. Afterwards they move back. */
    private void decommission() throws IOException, InterruptedException {
        silenceAndContinue(EAST, WEST);
        assertThatThrownBy(() -> change(AlterBalancerRequest.newBuilder().addDecommission(4)))
                .isInstanceOf(TidemarkException.class)
                .hasMessageContaining("west");
        await("the decommission", () -> change(AlterBalancerRequest.newBuilder().addDecommission(2)));
        application.awaitAttempts(5);
        assertThat(cluster.partitions(WEST))
                .allSatisfy(each -> assertThat(each.getReplicasList()).containsExactlyInAnyOrder(1, 2, 3, 4));
        network.heal();
        awaitReplicas(List.of(1, 3, 4, SPARE));
        await(
                "the way back",
                () -> change(AlterBalancerRequest.newBuilder().addRecommission(2))
                        && change(AlterBalancerRequest.newBuilder().addDecommission(SPARE)));
        awaitReplicas(List.of(1, 2, 3, 4));
    }

    private boolean change(AlterBalancerRequest.Builder request) {
        return cluster.admin(WEST).alterBalancer(request.build()) > 0;
    }

    private void awaitReplicas(List<Integer> brokers) throws InterruptedException {
        await(
                "replicas on " + brokers,
                () -> cluster.allPartitions(
                        WEST,
                        each -> each.getIsrList().containsAll(brokers) && each.getReplicasCount() == brokers.size()));
    }

    /** Stops each node as soon as the check of {@code broker can-stop} allows it, and samples the ISRs throughout. */
    private void restartAll() throws IOException, InterruptedException {
        List<PartitionRecord> inOneSite = new ArrayList<>();
        for (Site site : Site.WITH_VOTERS) {
            Site observer = other(site);
            Runnable sample = () -> cluster.partitions(observer).stream()
                    .filter(each -> Site.WITH_BROKERS.stream()
                            .anyMatch(one -> one.nodes().containsAll(each.getIsrList())))
                    .forEach(inOneSite::add);
            for (int nodeId : site.nodes()) {
                await("a safe stop of " + nodeId, () -> {
                    sample.run();
                    return new Diagnostics(cluster.admin(observer))
                            .stopBlockers(nodeId)
                            .isEmpty();
                });
                ProcessHandle node = cluster.system().node(nodeId);
                node.destroy();
                await("the exit of " + nodeId, () -> {
                    sample.run();
                    return !node.isAlive();
                });
                cluster.system().start();
            }
        }
        assertThat(inOneSite).isEmpty();
    }

    private void set(Site via, String name, String value) throws InterruptedException {
        await(name + "=" + value, () -> {
            cluster.admin(via).alterConfigs("", Map.of(name, value), List.of());
            return true;
        });
    }
}
