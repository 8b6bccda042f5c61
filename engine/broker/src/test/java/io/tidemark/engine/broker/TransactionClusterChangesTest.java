// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.memory.MemoryLogStore;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.coordinator.TransactionTopic;
import io.tidemark.engine.transaction.TransactionBudget;
import io.tidemark.engine.transaction.TransactionRequest;
import io.tidemark.engine.transaction.Transactions;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.v1.TransactionResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions on three brokers, through an unclean election and an upgrade. */
@Tag("full")
class TransactionClusterChangesTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final String TOPIC = "orders";
    private static final int LEASE_MS = 30_000;
    private static final long IDLE_MS = 7_200_000;
    private static final int IDS_PER_ROUND = 500;

    private final AtomicLong wallShiftMs = new AtomicLong();
    private final Map<Integer, MemoryLogStore> stores = new TreeMap<>();
    private final Clock clock = new Clock() {
        @Override
        public long monotonicMs() {
            return Clock.system().monotonicMs();
        }

        @Override
        public long wallMs() {
            return Clock.system().wallMs() + wallShiftMs.get();
        }
    };
    private final Path directory;
    private LocalBrokers brokers = new LocalBrokers(LEASE_MS);
    private ClusterClient client = new ClusterClient(Map.of());
    private int nextId;

    TransactionClusterChangesTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private void start(LocalQuorum quorum) throws Exception {
        brokers = new LocalBrokers(quorum, clock);
        brokers.useDirectory(directory);
        for (int id : ALL) {
            startBroker(id);
        }
        client = brokers.client();
        brokers.awaitReady();
    }

    private void startBroker(int id) throws Exception {
        brokers.start(
                id,
                stores.computeIfAbsent(id, any -> new MemoryLogStore(System::currentTimeMillis, null)),
                Map.of("TIDEMARK_TRANSACTION_STATE_LOG_NUM_PARTITIONS", "1"));
    }

    @AfterEach
    void stop() throws InterruptedException, IOException {
        client.close();
        brokers.stop();
        assertThat(brokers.faults()).isEmpty();
    }

    private void decide(ClusterCommand command) {
        assertThat(brokers.quorum().decide(command).isOk()).isTrue();
        long index = brokers.quorum().image().index();
        ClusterClient.await("every broker has the metadata", () -> ALL.stream()
                .allMatch(id -> brokers.imageOf(id).index() >= index));
    }

    private void create(String topic, List<Integer> replicas, Map<String, String> configs) {
        decide(new ClusterCommand.CreateTopic(
                topic, UUID.randomUUID(), 1, replicas.size(), new TreeMap<>(configs), List.of(replicas)));
    }

    private PartitionImage partition(String topic) {
        return Objects.requireNonNull(brokers.quorum().image().topic(topic))
                .partitions()
                .get(0);
    }

    private void kill(int id) throws InterruptedException, IOException {
        brokers.kill(id);
        brokers.quorum().fence(id);
    }

    /** A plain record follows the transactions, so it is readable only once they have all ended. */
    private List<String> committed() {
        client.produceSomewhere(List.of(partition(TOPIC).leader()), TOPIC, "last");
        List<String> read = new ArrayList<>();
        ClusterClient.await("the transactions have ended", () -> {
            read.clear();
            read.addAll(client.values(partition(TOPIC).leader(), TOPIC));
            return read.contains("last");
        });
        return read.subList(0, read.indexOf("last"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void recordsThatLostTheirAbortMarkerStayOutOfTheNextCommit(boolean writesAgain) throws Exception {
        start(new LocalQuorum(LEASE_MS));
        TransactionClient producer = new TransactionClient(brokers, client, "app");
        int leader = producer.coordinator() % 3 + 1;
        int follower = leader % 3 + 1;
        create("other", List.of(producer.coordinator()), Map.of("min.insync.replicas", "1"));
        create(
                TOPIC,
                List.of(leader, follower),
                Map.of("min.insync.replicas", "1", "unclean.leader.election.enable", "true"));
        producer.addAndWrite(TOPIC, "aborted");
        kill(follower);
        producer.endKeepingEpoch(false);
        // The next transaction begins after the marker, which is then never sent again.
        producer.add("other");
        kill(leader);
        startBroker(follower);
        ClusterClient.await("the stale replica leads", () -> partition(TOPIC).leader() == follower);
        ClusterClient.await(
                "the state topic is writable",
                () -> partition(TransactionTopic.NAME).isr().size() == 2);

        if (writesAgain) {
            producer.addAndWrite(TOPIC, "committed");
        } else {
            producer.add(TOPIC);
        }
        producer.endKeepingEpoch(true);

        assertThat(committed()).isEqualTo(writesAgain ? List.of("committed") : List.of());
    }

    @Test
    void openTransactionsOutliveThePackingOfIdsAndAFailoverAfterIt() throws Exception {
        start(new LocalQuorum(LEASE_MS));
        create(TOPIC, ALL, Map.of());
        TransactionClient committing = new TransactionClient(brokers, client, "committing");
        TransactionClient aborting = new TransactionClient(brokers, client, "aborting");
        int node = committing.coordinator();
        // They begin at the latest time that the clock will show, and so cannot time out.
        wallShiftMs.set(IDLE_MS);
        committing.write(TOPIC, "before");
        aborting.addAndWrite(TOPIC, "aborted");
        // The oldest ids are packed first.
        wallShiftMs.set(-IDLE_MS);
        TransactionClient idle = new TransactionClient(brokers, client, "idle");
        idle.write(TOPIC, "saved");
        var repeated = new TransactionRequest.End("idle", idle.producer(), true, null, true);
        assertThat(idle.end(true)).isEqualTo(ERROR_CODE_UNSPECIFIED);
        ClusterClient.await(
                "its markers are written",
                () -> !Transactions.isUnfinished(
                        Objects.requireNonNull(stateOn(node).byId().get("idle"))));
        wallShiftMs.set(IDLE_MS);
        ClusterClient.await("the id is packed", () -> {
            fillMemory(node);
            return !stateOn(node).byId().containsKey("idle");
        });

        assertThat(stateOn(node).packs()).isNotEmpty();
        idle.succeed(repeated);
        committing.write(TOPIC, "after");
        assertThat(committing.end(true)).isEqualTo(ERROR_CODE_UNSPECIFIED);
        aborting.endKeepingEpoch(false);
        kill(node);
        idle.write(TOPIC, "resumed");
        assertThat(idle.end(true)).isEqualTo(ERROR_CODE_UNSPECIFIED);
        assertThat(committed()).containsExactly("before", "saved", "after", "resumed");
    }

    private Transactions stateOn(int node) {
        return brokers.role(node).transactions().host().committed().join().get(0);
    }

    private CompletableFuture<TransactionResult> startNewId(int node) {
        return TransactionClient.submit(
                brokers, node, new TransactionRequest.Init("x".repeat(1_000) + nextId++, 1_000, null, ""));
    }

    private void fillMemory(int node) {
        List<TransactionResult> results;
        do {
            List<CompletableFuture<TransactionResult>> round =
                    Stream.generate(() -> startNewId(node)).limit(IDS_PER_ROUND).toList();
            results = round.stream().map(CompletableFuture::join).toList();
        } while (!results.contains(TransactionBudget.FULL));
    }
}
