// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_COORDINATOR_NOT_AVAILABLE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_CONFIG;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_PRODUCER_EPOCH;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_REQUEST;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_TOPIC_NAME;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNKNOWN_MEMBER;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.tidemark.engine.log.memory.MemoryLogStore;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.transaction.TransactionRequests;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.engine.runtime.coordinator.TransactionTopic;
import io.tidemark.engine.transaction.Participants;
import io.tidemark.engine.transport.Addressee;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.AbortTransactionRequest;
import io.tidemark.v1.FetchOffsetsRequest;
import io.tidemark.v1.FetchOffsetsResponse;
import io.tidemark.v1.GroupServiceGrpc;
import io.tidemark.v1.LagServiceGrpc;
import io.tidemark.v1.ListTransactionsRequest;
import io.tidemark.v1.ProducerEpoch;
import io.tidemark.v1.ReadLagRequest;
import io.tidemark.v1.TransactionCall;
import io.tidemark.v1.TransactionCallBatch;
import io.tidemark.v1.TransactionGrant;
import io.tidemark.v1.TransactionLookup;
import io.tidemark.v1.TransactionMarker;
import io.tidemark.v1.TransactionParticipant;
import io.tidemark.v1.TransactionPeerServiceGrpc;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Grants and markers between three brokers, while brokers, topics and the coordinators' state disappear. */
@Tag("ci")
class TransactionBrokersTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final Map<String, String> SETTINGS = Map.of(
            "TIDEMARK_TRANSACTION_STATE_LOG_NUM_PARTITIONS", "2",
            "TIDEMARK_OFFSETS_TOPIC_NUM_PARTITIONS", "1",
            "TIDEMARK_TRANSACTION_ORPHAN_CHECK_INTERVAL_MS", "100");

    private static final LocalBrokers BROKERS = new LocalBrokers(30_000);
    private static final Map<Integer, MemoryLogStore> STORES = new TreeMap<>();
    private static ClusterClient client = new ClusterClient(Map.of());

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        BROKERS.useDirectory(directory);
        for (int id : ALL) {
            STORES.put(id, new MemoryLogStore(System::currentTimeMillis, null));
            startBroker(id);
        }
        client = BROKERS.client();
        BROKERS.awaitReady();
    }

    private static void startBroker(int id) throws Exception {
        BROKERS.start(id, Objects.requireNonNull(STORES.get(id)), SETTINGS);
    }

    @AfterAll
    static void stop() throws InterruptedException, IOException {
        client.close();
        BROKERS.stop();
        assertThat(BROKERS.faults()).isEmpty();
    }

    /** Applies a command, and waits until every broker has its result. */
    private static void decide(ClusterCommand command) {
        assertThat(BROKERS.quorum().decide(command).isOk()).isTrue();
        awaitMetadata();
    }

    private static void awaitMetadata() {
        long index = BROKERS.quorum().image().index();
        ClusterClient.await("every broker has the metadata", () -> ALL.stream()
                .allMatch(id -> BROKERS.imageOf(id).index() >= index));
    }

    private static UUID create(String topic, int leader) {
        UUID id = UUID.randomUUID();
        List<Integer> replicas = List.of(leader, leader % 3 + 1, (leader + 1) % 3 + 1);
        decide(new ClusterCommand.CreateTopic(topic, id, 1, 3, new TreeMap<>(), List.of(replicas)));
        return id;
    }

    private static GroupClient group(String groupId) {
        GroupClient group =
                new GroupClient(client, ALL.stream().collect(Collectors.toMap(id -> id, BROKERS::portOf)), groupId);
        group.coordinator();
        return group;
    }

    /** A plain record follows the transactions, so it is readable only once they have all ended. */
    private static void assertCommitted(TransactionClient any, String topic, String... values) {
        client.produceSomewhere(ALL, topic, "last");
        List<String> read = new ArrayList<>();
        ClusterClient.await("the transactions in " + topic + " have ended", () -> {
            read.clear();
            read.addAll(client.values(any.leaderOf(topic), topic));
            return read.contains("last");
        });
        assertThat(read.subList(0, read.indexOf("last"))).containsExactly(values);
    }

    private static long orphans() {
        return ALL.stream()
                .mapToLong(id -> BROKERS.role(id).transactions().host().counts().orphans())
                .sum();
    }

    @Test
    void anOpenTransactionCommitsOnEveryBrokerAfterItsCoordinatorIsLost() throws Exception {
        List<String> topics = List.of("spread-1", "spread-2", "spread-3");
        ALL.forEach(id -> create("spread-" + id, id));
        GroupClient group = group("spread");
        TransactionClient producer = new TransactionClient(BROKERS, client, "spread");
        topics.forEach(topic -> producer.write(topic, "aborted"));
        assertThat(producer.end(false)).isEqualTo(ERROR_CODE_UNSPECIFIED);
        topics.forEach(topic -> producer.write(topic, "before"));
        producer.commitOffset("spread", "spread-1", 42);

        awaitInSync();
        int lost = producer.coordinator();
        BROKERS.kill(lost);
        BROKERS.quorum().fence(lost);
        try {
            topics.forEach(topic -> producer.write(topic, "after"));
            assertThat(producer.end(true)).isEqualTo(ERROR_CODE_UNSPECIFIED);
        } finally {
            startBroker(lost);
            BROKERS.awaitReady();
            awaitInSync();
        }

        topics.forEach(topic -> assertCommitted(producer, topic, "before", "after"));
        assertThat(group.committed("spread-1", 0)).isEqualTo(42);
    }

    private static void awaitInSync() {
        ClusterClient.await("all replicas are in sync", () -> BROKERS.quorum().image().topics().values().stream()
                .filter(topic -> !topic.isDeleted())
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(partition -> partition.isr().size() == 3));
        awaitMetadata();
    }

    @Test
    void deletedTopicsBlockNoProducerAndARestoredOneGetsItsOutcome() {
        UUID purged = create("purged", 1);
        UUID restored = create("restored", 2);
        create("kept", 3);
        TransactionClient producer = new TransactionClient(BROKERS, client, "deletions");
        List.of("purged", "restored", "kept").forEach(topic -> producer.write(topic, "first"));
        decide(new ClusterCommand.DeleteTopic(purged, 0L));
        decide(new ClusterCommand.DeleteTopic(restored, 3_600_000L));

        assertThat(producer.end(true)).isEqualTo(ERROR_CODE_UNSPECIFIED);
        producer.write("kept", "aborted");
        decide(new ClusterCommand.UndeleteTopic(restored, ""));
        producer.write("restored", "aborted");
        assertThat(producer.end(false)).isEqualTo(ERROR_CODE_UNSPECIFIED);

        assertCommitted(producer, "kept", "first");
        assertCommitted(producer, "restored", "first");
    }

    @Test
    void anyBrokerAbortsATransactionByItsProducer() {
        create("operated", 1);
        TransactionClient producer = new TransactionClient(BROKERS, client, "operated");
        producer.write("operated", "aborted");
        awaitMetadata();

        assertThat(producer.abortAsOperator()).isEqualTo(ERROR_CODE_UNSPECIFIED);

        assertThat(producer.end(true)).isEqualTo(ERROR_CODE_INVALID_PRODUCER_EPOCH);
        assertCommitted(producer, "operated");
    }

    @Test
    void aTransactionThatTheCoordinatorsHaveLostIsAbortedAndAKnownOneIsNot() {
        create("orphaned", 1);
        create("known", 1);
        GroupClient group = group("orphaned");
        TransactionClient orphan = new TransactionClient(BROKERS, client, "orphan");
        orphan.write("orphaned", "lost");
        orphan.commitOffset("orphaned", "orphaned", 7);
        awaitMetadata();
        decide(new ClusterCommand.DeleteTopic(
                Objects.requireNonNull(BROKERS.quorum().image().topic(TransactionTopic.NAME))
                        .topicId(),
                0L));
        TransactionClient known = new TransactionClient(BROKERS, client, "known");
        known.write("known", "kept");

        assertCommitted(known, "orphaned");
        assertThat(group.committed("orphaned", 0)).isEqualTo(-1);
        ClusterClient.await("both are counted", () -> orphans() == 2);
        assertThat(known.end(true)).isEqualTo(ERROR_CODE_UNSPECIFIED);
        assertCommitted(known, "known", "kept");
    }

    @Test
    @Tag("full")
    void aReplacedGroupCoordinatorReturnsNoOffsetThatATransactionHasMoved() {
        create("replaced", 1);
        GroupClient group = group("replaced");
        TransactionClient producer = new TransactionClient(BROKERS, client, "replaced");
        producer.commitOffset("replaced", "replaced", 1);
        assertThat(producer.end(true)).isEqualTo(ERROR_CODE_UNSPECIFIED);
        assertThat(group.committed("replaced", 0)).isEqualTo(1);
        awaitInSync();
        int old = producer.leaderOf(OffsetsTopic.NAME);
        PartitionKey offsets = new PartitionKey(
                Objects.requireNonNull(BROKERS.quorum().image().topic(OffsetsTopic.NAME))
                        .topicId(),
                0);
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        BROKERS.holdMetadata(old, release);
        try {
            reassign(offsets, ALL.stream().filter(id -> id != old).toList());
            ClusterClient.await("another broker leads", () -> producer.leaderOf(OffsetsTopic.NAME) != old);
            producer.commitOffset("replaced", "replaced", 2);
            assertThat(producer.end(true)).isEqualTo(ERROR_CODE_UNSPECIFIED);

            FetchOffsetsResponse stale = GroupServiceGrpc.newBlockingStub(client.channel(old))
                    .fetchOffsets(FetchOffsetsRequest.newBuilder()
                            .setGroupId("replaced")
                            .build());

            assertThat(stale.getOffsetsList()).isEmpty();
            assertThat(producer.commitOffsetAsMember(old, "replaced", "replaced"))
                    .as("the member may have joined at the successor")
                    .isEqualTo(ERROR_CODE_COORDINATOR_NOT_AVAILABLE);
        } finally {
            release.complete(true);
            reassign(offsets, ALL);
            awaitInSync();
        }
        assertThat(producer.commitOffsetAsMember(group.coordinator(), "replaced", "replaced"))
                .isEqualTo(ERROR_CODE_UNKNOWN_MEMBER);
        assertThat(producer.end(false)).isEqualTo(ERROR_CODE_UNSPECIFIED);
        assertThat(group.committed("replaced", 0)).isEqualTo(2);
    }

    private static void reassign(PartitionKey key, List<Integer> replicas) {
        BROKERS.quorum()
                .decide(new ClusterCommand.ReassignPartitions(
                        List.of(new ClusterCommand.ReplicaChange(key, replicas))));
    }

    @Test
    void aSlowListingHoldsUpNoCommitAndOnlySoManyWait() throws Exception {
        create("listed", 1);
        TransactionClient producer = new TransactionClient(BROKERS, client, "listed");
        producer.write("listed", "value");
        int node = producer.coordinator();
        CompletableFuture<Boolean> committed = new CompletableFuture<>();
        AtomicBoolean isListing = new AtomicBoolean();
        Authorizer slow = (context, permission, id) -> {
            isListing.set(true);
            return committed.join();
        };
        TransactionRequests requests = new TransactionRequests(
                BROKERS.role(node).transactions().host(), () -> BROKERS.imageOf(node), Clock.system(), slow);

        try {
            ClusterClient.await("a listing is under way", () -> {
                var unused = requests.list(RequestContext.LOCAL, ListTransactionsRequest.getDefaultInstance());
                return isListing.get();
            });
            assertThat(producer.end(true)).isEqualTo(ERROR_CODE_UNSPECIFIED);

            ListTransactionsRequest large = ListTransactionsRequest.newBuilder()
                    .addAllProducerIds(Collections.nCopies(100_000, 7L))
                    .build();
            var unusedLarge = requests.list(RequestContext.LOCAL, large);
            assertThat(requests.list(RequestContext.LOCAL, large).toCompletableFuture())
                    .isCompletedWithValueMatching(
                            refused -> refused.getErrorMessage().contains("too many"));
            assertThat(Stream.generate(() ->
                                    requests.list(RequestContext.LOCAL, ListTransactionsRequest.getDefaultInstance()))
                            .limit(256)
                            .toList()
                            .get(255)
                            .toCompletableFuture())
                    .isCompletedWithValueMatching(
                            refused -> refused.getErrorMessage().contains("too many"));
        } finally {
            committed.complete(true);
        }
    }

    @Test
    void theMetricsShowAnOpenTransactionAndItsOutcome() throws Exception {
        create("measured", 1);
        TransactionClient producer = new TransactionClient(BROKERS, client, "measured");
        String commits = "tidemark_transactions_total{outcome=\"committed\"}";
        double before = metric(producer.coordinator(), commits);
        producer.write("measured", "value");
        assertThat(metric(producer.coordinator(), "tidemark_transactions_unfinished{state=\"open\"}"))
                .isEqualTo(1);
        assertThat(metric(producer.coordinator(), "tidemark_transaction_memory_used_ratio"))
                .isPositive();

        assertThat(producer.end(true)).isEqualTo(ERROR_CODE_UNSPECIFIED);

        assertThat(metric(producer.coordinator(), commits)).isEqualTo(before + 1);
        assertThat(metric(producer.coordinator(), "tidemark_transactions_unfinished{state=\"open\"}"))
                .isZero();
    }

    private static double metric(int broker, String series) throws Exception {
        StringWriter page = new StringWriter();
        BROKERS.role(broker).transactions().samples().writeTo(page);
        String line = page.toString()
                .lines()
                .filter(each -> each.startsWith(series + " "))
                .findFirst()
                .orElseThrow();
        return Double.parseDouble(line.substring(series.length() + 1));
    }

    @Test
    void malformedCallsBetweenBrokersGetErrorsAndWriteNothing() throws Exception {
        TransactionParticipant partition = Participants.of(new PartitionKey(create("malformed", 1), 0));
        new TransactionClient(BROKERS, client, "malformed");
        awaitMetadata();
        PartitionKey state = Objects.requireNonNull(
                TransactionTopic.partitionOf(BROKERS.quorum().image(), "malformed"));
        TransactionMarker marker =
                TransactionMarker.newBuilder().setParticipant(partition).build();
        List<TransactionCall.Builder> calls = List.of(
                TransactionCall.newBuilder(),
                TransactionCall.newBuilder().setMarker(TransactionMarker.getDefaultInstance()),
                TransactionCall.newBuilder().setMarker(marker.toBuilder().setNumber(-1)),
                TransactionCall.newBuilder()
                        .setMarker(marker.toBuilder()
                                .setProducer(ProducerEpoch.newBuilder().setEpoch(1 << 15))),
                TransactionCall.newBuilder().setMarker(marker.toBuilder().setParticipant(Participants.of(state))),
                TransactionCall.newBuilder().setGrant(TransactionGrant.getDefaultInstance()),
                TransactionCall.newBuilder().setAbort(AbortTransactionRequest.getDefaultInstance()),
                TransactionCall.newBuilder()
                        .setLookup(TransactionLookup.newBuilder().setPartition(-1)),
                TransactionCall.newBuilder()
                        .setLookup(TransactionLookup.newBuilder().addAllProducerIds(Collections.nCopies(1_001, 1L))));

        var stream = TransactionPeerServiceGrpc.newBlockingV2Stub(client.channel(1))
                .withDeadlineAfter(1, TimeUnit.MINUTES)
                .exchange();
        for (TransactionCall.Builder call : calls) {
            stream.write(TransactionCallBatch.newBuilder().addCalls(call).build());
            assertThat(stream.read().getResults(0).getError()).as("%s", call).isNotEqualTo(ERROR_CODE_UNSPECIFIED);
        }
        stream.write(TransactionCallBatch.newBuilder()
                .addAllCalls(Collections.nCopies(257, TransactionCall.getDefaultInstance()))
                .build());

        assertThatThrownBy(stream::read).hasMessageContaining("256 calls");
        assertThat(client.produceSomewhere(ALL, "malformed", "first").getBaseOffset())
                .isZero();
    }

    @Test
    void aBrokerAnswersNoCallThatIsMeantForTheFormerOwnerOfItsAddress() throws Exception {
        Map<Integer, BrokerImage> brokers = BROKERS.quorum().image().brokers();
        Channel misdirected = Addressee.only(Objects.requireNonNull(brokers.get(2)), client.channel(1));
        var stream = TransactionPeerServiceGrpc.newBlockingV2Stub(misdirected)
                .withDeadlineAfter(1, TimeUnit.MINUTES)
                .exchange();
        var lag = LagServiceGrpc.newBlockingV2Stub(misdirected).withDeadlineAfter(1, TimeUnit.MINUTES);

        assertThatThrownBy(stream::read).hasMessageContaining("UNAVAILABLE: another process");
        assertThatThrownBy(() -> lag.readLag(ReadLagRequest.getDefaultInstance()))
                .hasMessageContaining("UNAVAILABLE: another process");
    }

    @Test
    void clientsCannotChangeTheStateTopicButCanMakeItMoreDurable() {
        int node = new TransactionClient(BROKERS, client, "protected").coordinator();
        String topic = TransactionTopic.NAME;
        awaitMetadata();

        assertThat(client.produce(node, topic, "forged").getError()).isEqualTo(ERROR_CODE_INVALID_REQUEST);
        assertThat(client.deleteRecords(node, topic, 1).getError()).isEqualTo(ERROR_CODE_INVALID_REQUEST);
        assertThatThrownBy(() -> client.deleteTopic(node, topic)).hasMessageContaining("outcomes of transactions");
        assertThat(client.createTopic(node, topic, 1, 1).getError()).isEqualTo(ERROR_CODE_INVALID_TOPIC_NAME);
        assertThat(client.alterConfig(node, topic, "cleanup.policy", "delete")).isEqualTo(ERROR_CODE_INVALID_CONFIG);
        assertThat(client.alterConfig(node, topic, "unclean.leader.election.enable", "true"))
                .isEqualTo(ERROR_CODE_INVALID_CONFIG);
        assertThat(client.alterConfig(node, topic, "durability", "flushed")).isEqualTo(ERROR_CODE_UNSPECIFIED);
    }
}
