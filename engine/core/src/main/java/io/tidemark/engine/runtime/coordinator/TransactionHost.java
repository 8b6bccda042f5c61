// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_COORDINATOR_NOT_AVAILABLE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_REQUEST;

import io.tidemark.engine.memory.Budget;
import io.tidemark.engine.memory.Ledger;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.LedPartitions;
import io.tidemark.engine.runtime.PartitionDirectory;
import io.tidemark.engine.runtime.ProducerIds;
import io.tidemark.engine.transaction.Results;
import io.tidemark.engine.transaction.TransactionBudget;
import io.tidemark.engine.transaction.TransactionCoordinator;
import io.tidemark.engine.transaction.TransactionRequest;
import io.tidemark.engine.transaction.TransactionSettings;
import io.tidemark.engine.transaction.Transactions;
import io.tidemark.metadata.client.ImageListener;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.security.FairShare;
import io.tidemark.v1.AbortTransactionRequest;
import io.tidemark.v1.ProducerEpoch;
import io.tidemark.v1.TransactionCall;
import io.tidemark.v1.TransactionGrant;
import io.tidemark.v1.TransactionParticipant;
import io.tidemark.v1.TransactionResult;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a broker's transaction coordinators on one thread, and serves the transaction calls of other brokers. It loads a
 * coordinator when the broker becomes the leader of its partition, and drops it when that leadership ends. Thread-safe.
 */
public final class TransactionHost implements ImageListener {
    /** The result of a request that exceeds the limit on pending requests, or its user's share of that. */
    public static final TransactionResult TOO_MANY_PENDING =
            Results.failed(ERROR_CODE_COORDINATOR_NOT_AVAILABLE, "too many transaction requests are pending; retry");

    private static final int REQUEST_BYTES = 256;
    private static final int PARTICIPANT_BYTES = 128;
    private static final long EVICTION_INTERVAL_MS = 1_000;

    private final Settings settings;
    private final Parts parts;
    private final CoordinatorThread thread;
    private final CoordinatorParts hosting;
    private final CoordinatorTopic topic;
    private final Ledger ledger = Ledger.ofJvm();
    private final TransactionBudget budget;
    private final PendingRequests pending;
    /** Counted separately, so that other requests cannot keep a transaction from ending. */
    private final PendingRequests pendingEnds;

    private final LocalParticipants participants;
    private final TransactionCaller caller;
    private final OrphanCheck orphans;
    private final TransactionCounts counts = new TransactionCounts();
    private final SortedMap<PartitionKey, HostedTransactions> hosted = new TreeMap<>();
    private final Set<String> usersWithoutRoom = new TreeSet<>();
    private ClusterImage followed = ClusterImage.EMPTY;
    private long nextEvictionMs = Long.MIN_VALUE;
    private volatile boolean isRunning;

    /**
     * Settings.
     *
     * @param partitionCount partitions of the state topic, when it is created
     * @param replicationFactor its replicas, when there are brokers enough
     * @param minInsyncReplicas this node's default for new topics
     * @param orphanCheckIntervalMs time between searches for transactions that no coordinator knows
     * @param memoryBytes the heap for transactional ids
     */
    public record Settings(
            TransactionSettings coordinators,
            int partitionCount,
            int replicationFactor,
            int minInsyncReplicas,
            long orphanCheckIntervalMs,
            long memoryBytes) {}

    /**
     * What the host works with.
     *
     * @param thread a single thread, which the host shuts down
     */
    public record Parts(
            int brokerId,
            MetadataClient metadata,
            PartitionDirectory directory,
            LedPartitions partitions,
            GroupHost groups,
            ProducerIds producerIds,
            TransactionPeers peers,
            ScheduledExecutorService thread,
            Clock clock) {}

    /**
     * Committed state, after its coordinators have confirmed their leadership.
     *
     * @param states one for each coordinator; none unless the result is a success
     */
    public record Read(TransactionResult result, List<Transactions> states) {}

    /** Creates a host that serves nothing until it is started. */
    public TransactionHost(Settings settings, Parts parts) {
        this.settings = settings;
        this.parts = parts;
        thread = new CoordinatorThread(parts.thread(), () -> parts.clock().monotonicMs());
        hosting = new CoordinatorParts(parts.brokerId(), parts.directory(), thread, parts.clock());
        topic = new CoordinatorTopic(
                TransactionTopic.NAME, parts.metadata(), parts.brokerId(), settings.replicationFactor());
        budget = new TransactionBudget(settings.memoryBytes(), ledger.claims(Budget.TRANSACTION_IDS));
        pending = new PendingRequests(ledger.account(
                Budget.TRANSACTION_REQUESTS,
                Budget.TRANSACTION_REQUESTS.beside(Budget.TRANSACTION_IDS, settings.memoryBytes())));
        pendingEnds = new PendingRequests(settings.memoryBytes());
        participants = new LocalParticipants(parts.partitions(), parts.groups(), parts.metadata()::image);
        caller = new TransactionCaller(hosting, this::send, parts.groups(), parts.metadata()::image, this::createTopic);
        orphans = new OrphanCheck(
                parts.clock(),
                new OrphanCheck.Calls(participants::open, caller::lookUp, participants::write),
                counts::onOrphanAborted,
                settings.orphanCheckIntervalMs());
    }

    /** Follows the image from here on. */
    public void start() {
        isRunning = true;
        parts.metadata().addListener(this);
        thread.start(this::tick);
    }

    /** Completes all pending requests and stops the thread. */
    public void stop() throws InterruptedException {
        isRunning = false;
        thread.stop(() -> {
            hosted.values().forEach(HostedTransactions::resign);
            hosted.clear();
            caller.stop();
        });
    }

    /** Calls coordinators and participants on any broker. */
    public TransactionCaller calls() {
        return caller;
    }

    /** The memory of all coordinators on this broker. */
    public TransactionBudget budget() {
        return budget;
    }

    /** For the metrics. */
    public TransactionCounts counts() {
        return counts;
    }

    /** Asks the controller to create the state topic. The client that needs it retries. */
    public void createTopic() {
        if (parts.metadata().image().index() >= 0) {
            topic.create(image -> TransactionTopic.creation(image, settings));
        }
    }

    @Override
    public void onImage(ClusterImage before, ClusterImage after, ClusterDelta delta) {
        thread.execute(this::follow);
    }

    private void follow() {
        ClusterImage image = parts.metadata().image();
        if (isRunning && image.index() != followed.index()) {
            followed = image;
            HostedCoordinator.follow(hosted, TransactionTopic.of(image), parts.brokerId(), (key, leaderEpoch) -> {
                var coordinator =
                        new TransactionCoordinator(settings.coordinators(), budget, parts.producerIds()::poll);
                return new HostedTransactions(
                        hosting, key, leaderEpoch, coordinator, caller::deliver, counts::onDecided);
            });
            caller.follow(image);
        }
    }

    private long tick() {
        follow();
        long nowMs = parts.clock().monotonicMs();
        if (nowMs >= nextEvictionMs) {
            nextEvictionMs = nowMs + EVICTION_INTERVAL_MS;
            usersWithoutRoom.forEach(user -> hosted.values().forEach(each -> each.pack(user)));
            usersWithoutRoom.clear();
        }
        hosted.values().forEach(HostedTransactions::tick);
        hosted.forEach((key, coordinator) -> {
            if (hasWithdrawnFrom(key)) {
                coordinator.failWaiting();
            }
        });
        caller.tick(nowMs);
        if (TransactionTopic.of(followed) != null) {
            topic.tick(nowMs);
            orphans.tick(nowMs);
        }
        return nextTickMs();
    }

    private long nextTickMs() {
        long dueMs = Math.min(caller.nextTickMs(), usersWithoutRoom.isEmpty() ? Long.MAX_VALUE : nextEvictionMs);
        if (TransactionTopic.of(followed) != null) {
            dueMs = Math.min(dueMs, Math.min(topic.nextTickMs(), orphans.nextTickMs()));
        }
        return hosted.values().stream()
                .mapToLong(HostedTransactions::nextTickMs)
                .reduce(dueMs, Math::min);
    }

    /** Passes a request to the id's coordinator, if that is here. The result comes once, on any thread. */
    public void request(String user, TransactionRequest request, Consumer<TransactionResult> done) {
        PendingRequests.Charge charge = admit(user, request);
        if (charge == null) {
            done.accept(TOO_MANY_PENDING);
            return;
        }
        Consumer<TransactionResult> counted = result -> {
            charge.onAnswered();
            done.accept(result);
        };
        if (!thread.execute(() -> decide(user, request, counted))) {
            counted.accept(Results.NOT_COORDINATOR);
        }
    }

    private PendingRequests.@Nullable Charge admit(String user, TransactionRequest request) {
        if (request instanceof TransactionRequest.End || request instanceof TransactionRequest.Abort) {
            // Ending a transaction frees memory, so only the number of such requests is limited.
            return pendingEnds.admit(user, REQUEST_BYTES, false);
        }
        long participantCount = request instanceof TransactionRequest.Add add
                ? add.participants().size()
                : 0;
        return pending.admit(
                user, REQUEST_BYTES + request.transactionalId().length() + participantCount * PARTICIPANT_BYTES, false);
    }

    private void decide(String user, TransactionRequest request, Consumer<TransactionResult> done) {
        follow();
        HostedTransactions coordinator = hostedAt(TransactionTopic.partitionOf(followed, request.transactionalId()));
        if (coordinator == null) {
            done.accept(Results.NOT_COORDINATOR);
        } else if (request instanceof TransactionRequest.Add add && !knowsAll(add.participants())) {
            done.accept(Results.failed(
                    ERROR_CODE_COORDINATOR_NOT_AVAILABLE, "the coordinator does not know the partition yet; retry"));
        } else {
            coordinator.onRequest(request, result -> {
                if (result.equals(TransactionBudget.FULL)) {
                    usersWithoutRoom.add(user);
                }
                done.accept(result);
            });
        }
    }

    /** Every later coordinator has a later image. It can then tell a deleted topic from one that it has yet to see. */
    private boolean knowsAll(List<TransactionParticipant> added) {
        return added.stream().allMatch(participant -> LocalParticipants.isParticipant(followed, participant));
    }

    private @Nullable HostedTransactions hostedAt(@Nullable PartitionKey key) {
        return key == null || hasWithdrawnFrom(key) ? null : hosted.get(key);
    }

    /** See {@link PartitionDirectory#hasWithdrawnFrom}; false without a partition. */
    public boolean hasWithdrawnFrom(@Nullable PartitionKey key) {
        return key != null && parts.directory().hasWithdrawnFrom(key);
    }

    /** Reads the coordinator of an id, if that is here. */
    public CompletionStage<Read> read(String transactionalId) {
        return read(image -> TransactionTopic.partitionOf(image, transactionalId));
    }

    private CompletionStage<Read> read(Function<ClusterImage, @Nullable PartitionKey> partition) {
        return onThread(() -> {
            HostedTransactions coordinator = hostedAt(partition.apply(followed));
            return coordinator == null ? failedRead(Results.NOT_COORDINATOR) : read(coordinator);
        });
    }

    /** Reads all coordinators on this broker. */
    public CompletionStage<Read> readAll() {
        return onThread(() -> isRunning
                ? AllCoordinators.gather(
                        hosted.values().stream().map(TransactionHost::read).toList(),
                        Read::result,
                        reads -> new Read(
                                Results.DONE,
                                reads.stream()
                                        .flatMap(each -> each.states().stream())
                                        .toList()))
                : failedRead(Results.LOADING));
    }

    private static CompletionStage<Read> read(HostedTransactions coordinator) {
        CompletableFuture<Read> read = new CompletableFuture<>();
        coordinator.read(read::complete);
        return read;
    }

    private static CompletionStage<Read> failedRead(TransactionResult error) {
        return CompletableFuture.completedFuture(new Read(error, List.of()));
    }

    private CompletionStage<Read> onThread(Supplier<CompletionStage<Read>> reading) {
        CompletableFuture<Read> read = new CompletableFuture<>();
        boolean isQueued = thread.execute(() -> {
            follow();
            var unused = reading.get().thenAccept(read::complete);
        });
        return isQueued ? read : failedRead(Results.LOADING);
    }

    /** The committed state of each loaded coordinator here. It copies nothing, and does not confirm the leadership. */
    public CompletableFuture<List<Transactions>> committed() {
        return CompletableFuture.supplyAsync(
                () -> hosted.values().stream()
                        .map(HostedTransactions::known)
                        .filter(Objects::nonNull)
                        .toList(),
                parts.thread());
    }

    private void send(BrokerImage broker, TransactionCall call, Consumer<TransactionResult> done) {
        if (broker.brokerId() == parts.brokerId()) {
            serve(call, done);
        } else {
            parts.peers().send(broker, call, done);
        }
    }

    /** Serves a call of another broker, or of this one. The result comes once, on any thread. */
    public void serve(TransactionCall call, Consumer<TransactionResult> done) {
        switch (call.getKindCase()) {
            case GRANT -> request(call.getGrant().getUser(), toRequest(call.getGrant()), done);
            case MARKER -> participants.write(call.getMarker(), done);
            case ABORT -> {
                AbortTransactionRequest abort = call.getAbort();
                ProducerEpoch producer = abort.hasProducer() ? abort.getProducer() : null;
                request(FairShare.EXEMPT, new TransactionRequest.Abort(abort.getTransactionalId(), producer), done);
            }
            case LOOKUP -> lookUp(call, done);
            default -> done.accept(Results.failed(ERROR_CODE_INVALID_REQUEST, "unknown kind of transaction call"));
        }
    }

    private static TransactionRequest toRequest(TransactionGrant grant) {
        return grant.getVerifyOnly()
                ? new TransactionRequest.Verify(
                        grant.getTransactionalId(),
                        grant.getProducer(),
                        grant.getParticipant(),
                        grant.getEndOffset(),
                        grant.hasOpenOffset() ? grant.getOpenOffset() : -1)
                : new TransactionRequest.Add(
                        grant.getTransactionalId(), grant.getProducer(), List.of(grant.getParticipant()), "");
    }

    private void lookUp(TransactionCall call, Consumer<TransactionResult> done) {
        if (call.getLookup().getProducerIdsCount() > OrphanCheck.PRODUCERS_MAX) {
            done.accept(Results.failed(ERROR_CODE_INVALID_REQUEST, "a lookup names too many producers"));
            return;
        }
        Set<Long> producerIds = new HashSet<>(call.getLookup().getProducerIdsList());
        var unused = read(image -> TransactionTopic.partitionOf(image, call)).thenAccept(read -> {
            TransactionResult.Builder result = read.result().toBuilder();
            read.states().forEach(state -> result.addAllTransactions(state.unfinishedOf(producerIds)));
            done.accept(result.build());
        });
    }
}
