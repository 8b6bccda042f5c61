// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_CONCURRENT_TRANSACTIONS;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_COORDINATOR_NOT_AVAILABLE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_PRODUCER_EPOCH;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_TRANSACTION_STATE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_ENOUGH_REPLICAS;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_PRODUCER_FENCED;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_TRANSACTIONAL_ID_NOT_FOUND;

import io.tidemark.engine.runtime.TransactionGrants;
import io.tidemark.engine.transaction.Participants;
import io.tidemark.engine.transaction.Results;
import io.tidemark.engine.transaction.TransactionCoordinator;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.AbortTransactionRequest;
import io.tidemark.v1.ProducerEpoch;
import io.tidemark.v1.TransactionCall;
import io.tidemark.v1.TransactionGrant;
import io.tidemark.v1.TransactionLookup;
import io.tidemark.v1.TransactionMarker;
import io.tidemark.v1.TransactionParticipant;
import io.tidemark.v1.TransactionResult;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls to the broker that must serve them, which may be this one, and repeats them through failovers. The public
 * methods are thread-safe; the others belong to the transaction thread.
 */
public final class TransactionCaller implements TransactionGrants {
    /** Above the time for which a coordinator or a partition holds a call. */
    private static final long ATTEMPT_MS = TransactionCoordinator.WAIT_MS + 1_000;

    private static final long FIRST_PAUSE_MS = 5;
    private static final long PAUSE_MS = 50;
    /** After a failover should have ended, retries slow down. A new leader is still tried at once. */
    private static final int QUICK_ATTEMPTS = 40;

    private static final long SLOW_PAUSE_MS = 500;
    private static final TransactionResult UNREACHABLE =
            Results.failed(ERROR_CODE_COORDINATOR_NOT_AVAILABLE, "the transaction coordinator did not respond; retry");

    private final CoordinatorParts parts;
    private final TransactionPeers peers;
    private final GroupHost groups;
    private final Supplier<ClusterImage> latest;
    private final Runnable createTopic;
    private final Set<Pending> pending = new LinkedHashSet<>();
    private ClusterImage image = ClusterImage.EMPTY;
    private boolean isStopped;

    private static final class Pending {
        final TransactionCall call;
        final long deadlineMs;
        final BooleanSupplier isWanted;
        final Consumer<TransactionResult> done;
        TransactionResult failure = UNREACHABLE;

        @Nullable
        Runnable deferred;

        int attempts;
        int leader = PartitionImage.NO_LEADER;
        long timeoutMs;

        Pending(TransactionCall call, long deadlineMs, BooleanSupplier isWanted, Consumer<TransactionResult> done) {
            this.call = call;
            this.deadlineMs = deadlineMs;
            this.isWanted = isWanted;
            this.done = done;
        }
    }

    /** {@code peers} also carries the calls to this broker. */
    TransactionCaller(
            CoordinatorParts parts,
            TransactionPeers peers,
            GroupHost groups,
            Supplier<ClusterImage> latest,
            Runnable createTopic) {
        this.createTopic = createTopic;
        this.parts = parts;
        this.peers = peers;
        this.groups = groups;
        this.latest = latest;
    }

    /**
     * Requests the number of a producer's open transaction for a participant. It follows the coordinator through a
     * failover for a few seconds. The result comes once, on any thread.
     */
    public void grant(TransactionGrant grant, Consumer<TransactionResult> done) {
        if (TransactionTopic.of(latest.get()) == null) {
            // A producer that has followed a switch has never looked for a coordinator here, and needs one to refuse
            // it.
            createTopic.run();
        }
        call(
                TransactionCall.newBuilder().setGrant(grant).build(),
                result -> done.accept(
                        result.getError() == ERROR_CODE_PRODUCER_FENCED
                                ? Results.failed(ERROR_CODE_INVALID_PRODUCER_EPOCH, result.getErrorMessage())
                                : result));
    }

    @Override
    public void request(Request request, Consumer<Answer> answer) {
        TransactionGrant.Builder grant = TransactionGrant.newBuilder()
                .setTransactionalId(request.transactionalId())
                .setProducer(ProducerEpoch.newBuilder()
                        .setProducerId(request.producerId())
                        .setEpoch(request.producerEpoch()))
                .setParticipant(Participants.of(request.partition()))
                .setVerifyOnly(!request.addsPartition())
                .setUser(request.user())
                .setEndOffset(request.position().endOffset());
        if (request.position().openOffset() >= 0) {
            grant.setOpenOffset(request.position().openOffset());
        }
        // Producers retry NOT_ENOUGH_REPLICAS, and would take a coordinator's error for fatal.
        grant(
                grant.build(),
                result -> answer.accept(
                        Results.isOk(result)
                                ? new Answer(result.getNumber(), result.getError(), "", result.getFloorOffset())
                                : Answer.refused(
                                        Results.isRetriable(result)
                                                ? ERROR_CODE_NOT_ENOUGH_REPLICAS
                                                : result.getError(),
                                        result.getErrorMessage())));
    }

    /** Aborts an open transaction at its coordinator. Without a transactional id, all coordinators are searched. */
    public CompletionStage<TransactionResult> abort(AbortTransactionRequest request) {
        if (TransactionTopic.of(latest.get()) == null) {
            return CompletableFuture.completedFuture(
                    Results.failed(ERROR_CODE_TRANSACTIONAL_ID_NOT_FOUND, "the cluster has no transactional ids"));
        }
        if (!request.getTransactionalId().isEmpty()) {
            return call(TransactionCall.newBuilder().setAbort(request).build());
        }
        return lookUp(List.of(request.getProducer().getProducerId())).thenCompose(found -> {
            if (found.getTransactionsCount() > 0) {
                return abort(request.toBuilder()
                        .setTransactionalId(found.getTransactions(0).getTransactionalId())
                        .build());
            }
            return CompletableFuture.completedFuture(
                    Results.isOk(found)
                            ? Results.failed(
                                    ERROR_CODE_INVALID_TRANSACTION_STATE,
                                    "no coordinator has an open transaction of this producer")
                            : found);
        });
    }

    /** The unfinished transactions of these producers. It fails unless every coordinator responds. */
    CompletionStage<TransactionResult> lookUp(List<Long> producerIds) {
        TopicImage topic = TransactionTopic.of(latest.get());
        if (topic == null) {
            return CompletableFuture.completedFuture(UNREACHABLE);
        }
        List<CompletionStage<TransactionResult>> calls = new ArrayList<>();
        for (int number = 0; number < topic.partitions().size(); number++) {
            TransactionLookup.Builder lookup =
                    TransactionLookup.newBuilder().setPartition(number).addAllProducerIds(producerIds);
            calls.add(call(TransactionCall.newBuilder().setLookup(lookup).build()));
        }
        return AllCoordinators.gather(calls, result -> result, results -> {
            TransactionResult.Builder all = TransactionResult.newBuilder();
            results.forEach(each -> all.addAllTransactions(each.getTransactionsList()));
            return all.build();
        });
    }

    private CompletionStage<TransactionResult> call(TransactionCall call) {
        CompletableFuture<TransactionResult> result = new CompletableFuture<>();
        call(call, result::complete);
        return result;
    }

    private void call(TransactionCall call, Consumer<TransactionResult> done) {
        long deadlineMs = parts.clock().monotonicMs() + ATTEMPT_MS;
        if (!parts.thread().execute(() -> start(new Pending(call, deadlineMs, () -> true, done)))) {
            done.accept(UNREACHABLE);
        }
    }

    /**
     * Repeats a marker for as long as it is wanted. The callbacks run as tasks of their own.
     *
     * @param deferred runs once if the topic is deleted and can still be restored
     */
    void deliver(TransactionMarker marker, BooleanSupplier isWanted, Runnable written, Runnable deferred) {
        Pending call = new Pending(
                TransactionCall.newBuilder().setMarker(marker).build(), Long.MAX_VALUE, isWanted, result -> {
                    if (Results.isOk(result) && isWanted.getAsBoolean()) {
                        written.run();
                    }
                });
        call.deferred = deferred;
        start(call);
    }

    private void start(Pending call) {
        if (isStopped) {
            call.done.accept(UNREACHABLE);
        } else {
            pending.add(call);
            attempt(call);
        }
    }

    private void attempt(Pending call) {
        long nowMs = parts.clock().monotonicMs();
        if (nowMs >= call.deadlineMs || !call.isWanted.getAsBoolean()) {
            finish(call, call.failure);
            return;
        }
        int attempt = ++call.attempts;
        call.timeoutMs = Math.min(call.deadlineMs, nowMs + ATTEMPT_MS);
        call.leader = leaderFor(call.call);
        Consumer<TransactionResult> done = result -> parts.thread().execute(() -> onResult(call, attempt, result));
        BrokerImage broker = image.brokers().get(call.leader);
        if (broker != null) {
            peers.send(broker, addressed(call.call), done);
        } else if (call.call.hasMarker() && isGone(call.call.getMarker().getParticipant())) {
            done.accept(Results.DONE);
        } else {
            done.accept(UNREACHABLE);
        }
    }

    /** A partition's marker names the leader epoch, so that a delayed copy has no effect on a later leader. */
    private TransactionCall addressed(TransactionCall call) {
        PartitionKey key =
                call.hasMarker() ? Participants.partition(call.getMarker().getParticipant()) : null;
        PartitionImage partition = key == null ? null : image.partition(key);
        return partition == null
                ? call
                : call.toBuilder()
                        .setMarker(call.getMarker().toBuilder().setLeaderEpoch(partition.leaderEpoch()))
                        .build();
    }

    /**
     * A coordinator's image has had every partition that its records name, so a missing one is gone permanently. A topic
     * that can still be undeleted must get its marker.
     */
    private boolean isGone(TransactionParticipant participant) {
        PartitionKey key = Participants.partition(participant);
        if (key == null) {
            // A producer can add a group before anything has created the offsets topic.
            groups.createTopic();
        }
        return key != null && !image.topics().containsKey(key.topicId());
    }

    private boolean isRestorable(TransactionParticipant participant) {
        PartitionKey key = Participants.partition(participant);
        TopicImage topic = key == null ? null : image.topics().get(key.topicId());
        return topic != null && topic.isDeleted();
    }

    private void onResult(Pending call, int attempt, TransactionResult result) {
        if (call.call.hasMarker() ? Results.isOk(result) : !Results.isRetriable(result)) {
            finish(call, result);
        } else if (attempt == call.attempts && pending.contains(call)) {
            call.failure = result;
            Runnable deferred = call.deferred;
            if (deferred != null
                    && isRestorable(call.call.getMarker().getParticipant())
                    && call.isWanted.getAsBoolean()) {
                call.deferred = null;
                deferred.run();
            }
            long pauseMs = attempt > QUICK_ATTEMPTS ? SLOW_PAUSE_MS : Math.min(PAUSE_MS, FIRST_PAUSE_MS * attempt);
            if (result.getError() == ERROR_CODE_CONCURRENT_TRANSACTIONS) {
                finish(call, result); // The coordinator has waited already.
            } else {
                parts.thread().later(pauseMs, () -> retry(call, attempt));
            }
        }
    }

    private void retry(Pending call, int attempt) {
        if (attempt == call.attempts && pending.contains(call)) {
            attempt(call);
        }
    }

    private void finish(Pending call, TransactionResult result) {
        if (pending.remove(call)) {
            call.done.accept(result);
        }
    }

    private int leaderFor(TransactionCall call) {
        PartitionKey key;
        if (call.hasMarker()) {
            TransactionParticipant participant = call.getMarker().getParticipant();
            key = participant.hasGroupId()
                    ? groups.partitionOf(participant.getGroupId())
                    : Participants.partition(participant);
        } else {
            key = TransactionTopic.partitionOf(image, call);
        }
        PartitionImage partition = key == null ? null : image.partition(key);
        return partition == null ? PartitionImage.NO_LEADER : partition.leader();
    }

    /** Redirects the calls whose leader has changed. */
    void follow(ClusterImage next) {
        image = next;
        repeat(call -> leaderFor(call.call) != call.leader);
    }

    void tick(long nowMs) {
        repeat(call -> nowMs >= call.timeoutMs);
    }

    long nextTickMs() {
        return pending.stream().mapToLong(call -> call.timeoutMs).min().orElse(Long.MAX_VALUE);
    }

    private void repeat(Predicate<Pending> isDue) {
        pending.stream().filter(isDue).toList().forEach(call -> retry(call, call.attempts));
    }

    void stop() {
        isStopped = true;
        List.copyOf(pending).forEach(call -> finish(call, UNREACHABLE));
    }
}
