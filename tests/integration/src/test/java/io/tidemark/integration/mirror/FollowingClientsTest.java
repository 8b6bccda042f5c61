// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.integration.mirror.RunningApplication.PARTITIONS;
import static io.tidemark.integration.mirror.RunningApplication.PASSWORD;
import static io.tidemark.integration.mirror.RunningApplication.USER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.integration.FranzGo;
import io.tidemark.integration.Polling;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.ElectionKind;
import io.tidemark.v1.MirrorPartitionState;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.MirrorTail;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applications with default settings run through a switchover, the loss of a site, a failback and a switchover back, on two secured
 * clusters. The pauses are logged. The librdkafka clients come from {@code build/install-kafka-clients}. The franz-go client takes part
 * if {@code build/install-franz-go} has built its program.
 */
@Tag("full")
@Timeout(600)
class FollowingClientsTest {
    private static final Logger LOG = LoggerFactory.getLogger(FollowingClientsTest.class);
    private static final String LINK = "dr";
    private static final String LIBRDKAFKA = "librdkafka";
    private static final Pattern LOGGING_CLIENT = Pattern.compile("rdkafka#[a-z]+-[0-9]+");
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Path CLIENTS = Path.of(System.getenv()
            .getOrDefault(
                    "TEST_KAFKA_CLIENTS_DIR", System.getProperty("user.home") + "/.cache/tidemark/kafka-clients"));
    private static final String FRANZ_GO = FranzGo.program("switch").orElse("");

    /** For a shorter run, give {@code -Dfollowing.nodes=1} or select applications with {@code -Dfollowing.clients=REGEX}. */
    private static final int NODES = Integer.getInteger("following.nodes", 3);

    private static final String SELECTED = System.getProperty("following.clients", ".*");

    private final List<RunningApplication> applications = new ArrayList<>();

    @TempDir
    private Path directory;

    private LinkSite east;
    private LinkSite west;
    private MovableName name;

    @BeforeEach
    void startSites() throws IOException {
        east = site("east");
        west = site("west");
        Files.writeString(
                directory.resolve("ca.pem"),
                Files.readString(east.cluster.security().caFile())
                        + Files.readString(west.cluster.security().caFile()));
        admit("west", east);
        admit("east", west);
        name = new MovableName(east.cluster.address(1));
    }

    private LinkSite site(String side) throws IOException {
        LinkSite site = new LinkSite(EmbeddedCluster.secure(
                NODES,
                Map.of(
                        "offsets.topic.num.partitions",
                        "3",
                        // The default of a node, which the testkit turns off.
                        "group.initial.rebalance.delay.ms",
                        "3000",
                        // Six nodes share this process. No step waits for these timeouts.
                        "broker.session.timeout.ms",
                        "10000",
                        "broker.stall.timeout.ms",
                        "0",
                        "quorum.election.timeout.min.ms",
                        "3000",
                        "quorum.election.timeout.max.ms",
                        "4500",
                        "super.users",
                        "User:admin;User:" + USER,
                        "mirror.credentials.dir",
                        Files.createDirectory(directory.resolve(side)).toString())));
        site.admin.security().setPassword(USER, PASSWORD);
        return site;
    }

    private void admit(String side, LinkSite source) throws IOException {
        Files.writeString(
                directory.resolve(side).resolve("source.properties"),
                source.cluster.clientConfig().values().entrySet().stream()
                        .map(setting -> setting.getKey() + "=" + setting.getValue() + "\n")
                        .collect(Collectors.joining()));
    }

    @AfterEach
    void stopSites() {
        applications.forEach(RunningApplication::close);
        name.close();
        try (LinkSite first = east;
                LinkSite second = west) {
            LOG.debug("Stopping {} and {}", first, second);
        }
    }

    @Test
    void applicationsFollowEverySwitchWithAFailbackThatCopiesInFull() throws IOException {
        switchBackAndForth(false);
    }

    @Test
    void applicationsFollowEverySwitchWithAnIncrementalFailback() throws IOException {
        switchBackAndForth(true);
    }

    private void switchBackAndForth(boolean incremental) throws IOException {
        startApplications();
        awaitProgress("start");

        awaitCopying(west);
        switchOver("switchover");
        name.moveTo(west.cluster.address(NODES));

        // The pause leaves records that the consumers have read and the standby lacks.
        awaitCopying(east);
        east.pause(LINK);
        awaitProgress("pause");
        int linesBeforeLoss = librdkafkaLog().size();
        west.cluster.nodeIds().forEach(west.cluster::kill);
        east.mirrors.failover(LINK);
        name.moveTo(east.cluster.address(NODES));
        awaitProgress("failover", (application, stalled) -> {
            List<String> log = librdkafkaLog();
            return application.topic.equals(LIBRDKAFKA)
                    && missedBootstrap(log.subList(linesBeforeLoss, log.size()), stalled);
        });

        west.startStoppedNodes();
        await(() -> assertThat(east.mirrors.describe(LINK).getLink().getSourceFenced())
                .isTrue());
        awaitArrival("fence", east, west);
        awaitEndOffsets(west);
        List<MirrorTail> tails = (incremental
                        ? east.failBackIncrementally(LINK)
                        : east.mirrors.failback(LINK).getLink())
                .getTailsList();
        awaitCopying(west);
        awaitProgress("failback");
        switchOver("switchover back");

        applications.forEach(RunningApplication::stopProducing);
        applications.forEach(application -> account(application, tails));
    }

    /** A failback reads them, and a new leader withholds them until its predecessor's lease has expired. */
    private void awaitEndOffsets(LinkSite site) {
        try (Consumer consumer = Consumer.create(site.cluster.clientConfig().with("follow.redirects", "false"))) {
            for (RunningApplication application : applications) {
                await(() -> assertThat(consumer.endOffsets(JavaApplications.partitions(application.topic)))
                        .hasSize(PARTITIONS));
            }
        }
    }

    private void switchOver(String step) {
        awaitCommits();
        applications.forEach(RunningApplication::takePausesMs);
        long startNanos = System.nanoTime();
        LOG.warn("Starting the {}", step);
        west.mirrors.switchover(LINK);
        LOG.warn(
                "The {} took {} ms",
                step,
                Duration.ofNanos(System.nanoTime() - startNanos).toMillis());
        awaitArrival(step, west, east);
    }

    /** Waits until the standby has offsets of every group, as it has of any that has run for a few seconds. */
    private void awaitCommits() {
        for (RunningApplication application : applications) {
            application.readers.stream()
                    .filter(reader -> !reader.equals("assigned"))
                    .forEach(reader -> await(() -> assertThat(west.groups
                                    .describeGroup(application.topic + "-" + reader)
                                    .getOffsetsList())
                            .as("offsets of %s-%s", application.topic, reader)
                            .isNotEmpty()));
        }
    }

    private void startApplications() throws IOException {
        add("java", "classic", "consumer", "assigned");
        add("tidemark", "consumer", "assigned");
        add(LIBRDKAFKA, "classic", "consumer", "assigned");
        add("librdkafka-older", "classic", "assigned");
        if (FRANZ_GO.isEmpty()) {
            LOG.warn("Skipping franz-go: {}", FranzGo.MISSING);
        } else {
            add("franz-go", "classic", "consumer", "assigned");
        }
        west.mirrors.create(MirrorSpec.newBuilder()
                .setName(LINK)
                .setSource(east.cluster.bootstrapServers())
                .setRedirectClients(true)
                .build());
        awaitCopying(west);
        changeLeaders(east, 1);
        changeLeaders(west, NODES);

        for (RunningApplication application : applications) {
            start(application, directory.resolve("ca.pem"));
        }
    }

    private void start(RunningApplication application, Path ca) throws IOException {
        switch (application.topic) {
            case "java" ->
                JavaApplications.runKafka(
                        application,
                        Map.of(
                                "bootstrap.servers",
                                name.address(),
                                "security.protocol",
                                "SASL_SSL",
                                "ssl.truststore.type",
                                "PEM",
                                "ssl.truststore.location",
                                ca.toString(),
                                "sasl.mechanism",
                                "SCRAM-SHA-256",
                                "sasl.jaas.config",
                                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"" + USER
                                        + "\" password=\"" + PASSWORD + "\";"));
            case "tidemark" ->
                JavaApplications.runTidemark(
                        application,
                        ClientConfig.of(name.address())
                                .with("ssl.ca.location", ca.toString())
                                .with("sasl.username", USER)
                                .with("sasl.password", PASSWORD));
            case LIBRDKAFKA -> application.launch(python("python-current"), name.address(), ca, log(application.topic));
            case "librdkafka-older" -> application.launch(python("python"), name.address(), ca, log(application.topic));
            default -> application.launch(List.of(FRANZ_GO), name.address(), ca, log(application.topic));
        }
    }

    private void add(String topic, String... readers) {
        if (topic.matches(SELECTED)) {
            east.admin.createTopic(topic, PARTITIONS, NODES, Map.of());
            applications.add(new RunningApplication(topic, readers));
        }
    }

    private static List<String> python(String environment) {
        Path python = CLIENTS.resolve(environment).resolve("bin/python");
        assertThat(python).as("run build/install-kafka-clients first").exists();
        return List.of(python.toString(), "src/test/resources/kafka-clients/switch.py");
    }

    private static Path log(String topic) throws IOException {
        return Files.createDirectories(Path.of("target", "following-clients")).resolve(topic + ".log");
    }

    private void changeLeaders(LinkSite site, int nodeId) {
        site.cluster.stop(nodeId);
        site.startStoppedNodes();
        for (RunningApplication application : applications) {
            await(() -> assertThat(site.topic(application.topic).getPartitionsList())
                    .allMatch(partition -> partition.getIsrCount() == NODES));
            site.admin.electLeaders(ElectionKind.ELECTION_KIND_PREFERRED, application.topic, List.of());
        }
    }

    private void awaitCopying(LinkSite target) {
        await(() -> {
            var mirror = target.mirrors.describe(LINK);
            assertThat(mirror.getReport().getProblemsList()).isEmpty();
            assertThat(mirror.getPartitionsList())
                    .hasSize(applications.size() * PARTITIONS)
                    .allMatch(partition -> partition.getState() == MirrorPartitionState.MIRROR_PARTITION_STATE_COPYING
                            && partition.getRecoveryPointMs() >= 0);
        });
    }

    /** Waits until every group has its member in the active cluster, and none in the other. */
    private void awaitArrival(String step, LinkSite active, LinkSite other) {
        for (RunningApplication application : applications) {
            application.readers.stream()
                    .filter(reader -> !reader.equals("assigned"))
                    .forEach(reader -> await(() -> {
                        String group = application.topic + "-" + reader;
                        assertThat(active.groups.describeGroup(group).getMembersList())
                                .as("%s after the %s", group, step)
                                .hasSize(1);
                        assertThat(other.groups.describeGroup(group).getMembersList())
                                .as("%s, left behind by the %s", group, step)
                                .isEmpty();
                    }));
        }
        awaitProgress(step);
    }

    private void awaitProgress(String step) {
        awaitProgress(step, (application, stalled) -> false);
    }

    /**
     * Waits until every producer and consumer has handled a second's worth of new records.
     *
     * @param isExcused takes an application that has used up the time, and its number of stalled clients
     */
    private void awaitProgress(String step, BiPredicate<RunningApplication, Integer> isExcused) {
        Map<RunningApplication, Integer> marks = applications.stream()
                .collect(Collectors.toMap(
                        each -> each, each -> each.acknowledged().length() + 10));
        for (RunningApplication application : applications) {
            try {
                await(() -> assertThat(application.behind(marks.get(application)))
                        .as(
                                "stalled in %s after the %s, with %s and %s",
                                application.topic, step, application.failures(), application.errors())
                        .isEmpty());
            } catch (ConditionTimeoutException timeout) {
                List<String> stalled = application.behind(marks.get(application));
                if (!isExcused.test(application, stalled.size())) {
                    throw timeout;
                }
                LOG.warn("Excused after the {}: {} of {}", step, stalled, application.topic);
            }
        }
        applications.forEach(
                each -> LOG.warn("Longest pauses in ms, {}, {}: {}", step, each.topic, each.takePausesMs()));
    }

    /**
     * Whether the stalled clients are those that never dialled the bootstrap name again, while others did. librdkafka 2.14 cancels
     * that step permanently if it handles a metadata response after its last broker has gone. No broker hears from such a client, so it
     * only has to follow once the old source is back.
     *
     * @param log what librdkafka has logged since the loss of the site
     */
    static boolean missedBootstrap(List<String> log, int stalled) {
        Map<String, Boolean> hasDialled = new TreeMap<>();
        for (String line : log) {
            Matcher client = LOGGING_CLIENT.matcher(line);
            if (client.find()) {
                hasDialled.merge(
                        client.group(),
                        line.contains("/bootstrap") || line.contains("|CLUSTERID|"),
                        Boolean::logicalOr);
            }
        }
        return stalled > 0
                && hasDialled.containsValue(true)
                && Collections.frequency(hasDialled.values(), false) == stalled;
    }

    private List<String> librdkafkaLog() {
        try {
            return LIBRDKAFKA.matches(SELECTED) ? Files.readAllLines(log(LIBRDKAFKA)) : List.of();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private void account(RunningApplication application, List<MirrorTail> tails) {
        String topic = application.topic;
        await(() -> assertThat(application.acknowledged().cardinality())
                .as("acknowledged in %s, with %s", topic, application.failures())
                .isEqualTo(application.sent()));
        BitSet stored = new BitSet();
        for (TopicPartition partition : JavaApplications.partitions(topic)) {
            List<Integer> numbers = numbers(partition, 0);
            assertThat(numbers).as("%s", partition).isSorted().doesNotHaveDuplicates();
            numbers.forEach(stored::set);
        }
        BitSet lost = application.acknowledged();
        lost.andNot(stored);
        assertThat(lost.isEmpty()).as("%s has no unmirrored records", topic).isFalse();
        tails.stream().filter(tail -> tail.getTopic().equals(topic)).forEach(tail -> numbers(
                        new TopicPartition(tail.getKeptAs(), tail.getPartition()), tail.getForkOffset())
                .forEach(lost::clear));
        assertThat(lost.stream())
                .as("acknowledged in %s, but neither stored nor listed by the failback", topic)
                .isEmpty();
        application.readers.forEach(reader -> await(() -> {
            BitSet skipped = (BitSet) stored.clone();
            skipped.andNot(application.read(reader));
            assertThat(skipped.stream())
                    .as("skipped by %s of %s", reader, topic)
                    .isEmpty();
        }));
        assertThat(application.failures()).isEmpty();
        LOG.warn(
                "Reported by the polls of {}: {}",
                topic,
                application.errors().stream().distinct().toList());
    }

    private List<Integer> numbers(TopicPartition partition, long fromOffset) {
        List<Integer> numbers = new ArrayList<>();
        try (Consumer consumer = Consumer.create(west.cluster.clientConfig())) {
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            consumer.assign(List.of(partition));
            consumer.seek(partition, fromOffset);
            await(() -> {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record -> numbers.add(Integer.parseInt(LinkSite.text(record))));
                assertThat(consumer.position(partition)).isEqualTo(end);
            });
        }
        return numbers;
    }

    private static void await(Runnable assertions) {
        Polling.await()
                .atMost(LIMIT)
                .pollInterval(Duration.ofMillis(100))
                .ignoreExceptionsInstanceOf(RuntimeException.class)
                .untilAsserted(assertions::run);
    }
}
