// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.sites;

import static io.tidemark.benchmarks.sites.Site.EAST;
import static io.tidemark.benchmarks.sites.Site.THIRD;
import static io.tidemark.benchmarks.sites.Site.WEST;
import static io.tidemark.benchmarks.sites.StretchedCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.tidemark.benchmarks.load.LoadProducer;
import io.tidemark.benchmarks.load.ProducerSettings;
import io.tidemark.benchmarks.load.RunTimes;
import io.tidemark.benchmarks.load.TopicSpec;
import io.tidemark.benchmarks.peer.Setup;
import io.tidemark.benchmarks.peer.SystemOptions;
import io.tidemark.v1.ChangeQuorumRequest;
import io.tidemark.v1.Endpoint;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Five real nodes, 10 ms apart, go through one outage after another under Kafka's clients. Every record is accounted for after each. */
@Tag("full")
@Tag("root")
class SiteCrossingsTest {
    private static final int ROUND_TRIP_MS = 10;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private SiteNetwork network;
    private StretchedCluster cluster;
    private CopyingApplication application;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException, InterruptedException {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
        Map<String, String> settings =
                Map.of("offsets.topic.num.partitions", "2", "transaction.state.log.num.partitions", "2");
        Setup setup = new Setup(
                Setup.RELEASE_HOME, false, settings, new Setup.Kafka(Setup.KAFKA_VERSION, directory, false, Map.of()));
        network = new SiteNetwork();
        opened.push(network);
        network.connect(ROUND_TRIP_MS);
        cluster = new StretchedCluster(network, new SystemOptions(directory, "512m", null, setup));
        opened.push(cluster);
        cluster.start();
        for (String topic : CopyingApplication.TOPICS) {
            cluster.system().createTopic(new TopicSpec(topic, CopyingApplication.PARTITIONS, false), RunTimes.LIMIT);
        }
        application = new CopyingApplication(cluster.system().kafkaClientConfig());
        opened.push(application);
        application.awaitProgress();
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @TestFactory
    Stream<DynamicTest> noAcknowledgedRecordIsLostRepeatedOrReordered() {
        return Stream.of(
                row("east is killed", EAST, () -> killAndContinue(EAST, WEST)),
                row("east is killed", THIRD, () -> killAndContinue(EAST, WEST)),
                row("west is killed", WEST, () -> killAndContinue(WEST, EAST)),
                row("east is silent", EAST, () -> silenceAndContinue(EAST, WEST)),
                row("east is silent", WEST, () -> silenceAndContinue(EAST, WEST)),
                row("west is silent", THIRD, () -> silenceAndContinue(WEST, EAST)),
                row("east loses its disks", EAST, () -> loseDisks(EAST, WEST)),
                row("east loses its disks", WEST, () -> loseDisks(EAST, WEST)),
                row("west loses its disks", THIRD, () -> loseDisks(WEST, EAST)),
                row("a cut, and the fenced site dies", EAST, () -> cutAndKill(false)),
                row("a cut, and the leading site dies", WEST, () -> cutAndKill(true)),
                row("a cut", THIRD, this::cut),
                row("east cannot send to west", EAST, () -> cutOneWay(EAST, WEST)),
                row("west cannot send to east", THIRD, () -> cutOneWay(WEST, EAST)),
                row("the link flaps", EAST, this::flap),
                row("the third voter is lost, and then east", THIRD, this::loseTheQuorum),
                row("east returns far behind", EAST, this::returnFarBehind),
                row("a new topic and a switchover while east is away", EAST, this::switchOver),
                row("min.insync.racks is lowered while west is away", EAST, this::lowerTheMinimum));
    }

    private DynamicTest row(String name, Site controller, Executable outage) {
        return dynamicTest(name + ", with the controller in " + controller.rack(), () -> {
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
            System.out.println("accounted for every record after: " + name);
        });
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
        cluster.system().createTopic(new TopicSpec("bulk", 1, false), RunTimes.LIMIT);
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
        cluster.system().createTopic(new TopicSpec("refused", 1, false), RunTimes.LIMIT);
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

    private void set(Site via, String name, String value) throws InterruptedException {
        await(name + "=" + value, () -> {
            cluster.admin(via).alterConfigs("", Map.of(name, value), List.of());
            return true;
        });
    }
}
