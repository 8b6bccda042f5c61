// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.OffsetInput;
import io.tidemark.engine.replication.ProduceInput;
import io.tidemark.engine.replication.ReplicaError;
import io.tidemark.engine.runtime.OffsetReply;
import io.tidemark.engine.runtime.ProduceReply;
import io.tidemark.engine.runtime.Rejection;
import io.tidemark.metadata.image.PartitionKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A coordinator's access to its partition. Every request names the leader epoch, so a deposed coordinator is refused.
 * Coordinator thread only. Callbacks run on that thread too, and none runs after {@link #close}.
 */
final class CoordinatorLog<R> implements Executor {
    private static final int ALL_REPLICAS = -1;
    private static final int CONFIRM_TIMEOUT_MS = 3_000;
    private static final int EPOCH_RETRIES = 40;
    private static final int EPOCH_RETRY_MS = 50;

    private final CoordinatorParts parts;
    private final PartitionKey key;
    private final CoordinatorFormat<R, ?> format;
    /** Reads that arrived after the confirming record in flight was sent, so it does not confirm them. */
    private final List<Read> unconfirmed = new ArrayList<>();

    private int leaderEpoch;
    private boolean isConfirming;
    private boolean isClosed;

    /** Why a request failed, and whether any of its attempts may have reached the log. */
    record Failure(String reason, boolean appended) {}

    private record Read(Runnable committed, Consumer<Failure> failed) {}

    CoordinatorLog(CoordinatorParts parts, PartitionKey key, int leaderEpoch, CoordinatorFormat<R, ?> format) {
        this.format = format;
        this.parts = parts;
        this.key = key;
        this.leaderEpoch = leaderEpoch;
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    /** This broker also leads the next epoch. */
    void nextLeaderEpoch() {
        leaderEpoch++;
    }

    void close() {
        isClosed = true;
    }

    /** Appends one batch with acks=all. It may be written twice in a row, which leaves the same state. */
    void append(List<R> records, int timeoutMs, Consumer<Effect.CompleteProduce> done, Consumer<Failure> failed) {
        retrying(EPOCH_RETRIES, false, failed, rejected -> {
            ByteBuffer batch = format.encode(records, parts.clock().wallMs());
            OptionalInt epoch = OptionalInt.of(leaderEpoch);
            ProduceReply reply = new ProduceReply() {
                @Override
                public void completed(Effect.CompleteProduce result) {
                    execute(() -> done.accept(result));
                }

                @Override
                public void rejected(Rejection rejection) {
                    execute(() -> rejected.accept(rejection));
                }
            };
            parts.directory()
                    .shardFor(key)
                    .deliver(
                            key,
                            reply,
                            (host, nowMs) -> host.produce(
                                    reply,
                                    token -> new ProduceInput(token, batch, ALL_REPLICAS, epoch, nowMs + timeoutMs),
                                    nowMs));
        });
    }

    /** Appends a record that changes no state. */
    void mark(int timeoutMs, Consumer<Effect.CompleteProduce> done, Consumer<Failure> failed) {
        append(List.of(format.mark(parts.brokerId(), leaderEpoch)), timeoutMs, done, failed);
    }

    void offset(OffsetInput.Spec spec, LongConsumer done, Consumer<Failure> failed) {
        retrying(EPOCH_RETRIES, false, failed, rejected -> {
            OptionalInt epoch = OptionalInt.of(leaderEpoch);
            OffsetReply reply = new OffsetReply() {
                @Override
                public void found(long offset, long timestampMs, int leaderEpoch) {
                    execute(() -> done.accept(offset));
                }

                @Override
                public void rejected(Rejection rejection) {
                    execute(() -> rejected.accept(rejection));
                }
            };
            parts.directory()
                    .shardFor(key)
                    .deliver(
                            key,
                            reply,
                            (host, nowMs) ->
                                    host.offsets(reply, token -> new OffsetInput(token, spec, -1, epoch), nowMs));
        });
    }

    /**
     * Finds out whether this broker still leads. The latest offset proves that, because it needs the lease (R44).
     * Without a lease, a newly committed record does (R15).
     */
    void confirm(Consumer<Boolean> isLeader) {
        offset(OffsetInput.Spec.LATEST, end -> isLeader.accept(true), reason -> prove(isLeader));
    }

    /**
     * Confirms the leadership by committing a record. A lease is weaker: a live leader that was replaced and left the ISR keeps
     * its own until its metadata catches up, while its successor already writes.
     */
    void prove(Consumer<Boolean> isLeader) {
        unconfirmed.add(new Read(() -> isLeader.accept(true), failure -> isLeader.accept(false)));
        confirmByWriting();
    }

    /** Like {@link #prove}, but a partition that refuses writes is only {@link #confirm confirmed}, so that it stays readable. */
    void proveIfWritable(Consumer<Boolean> isLeader) {
        unconfirmed.add(new Read(() -> isLeader.accept(true), failure -> {
            if (failure.appended()) {
                isLeader.accept(false);
            } else {
                confirm(isLeader);
            }
        }));
        confirmByWriting();
    }

    private void confirmByWriting() {
        if (isConfirming || unconfirmed.isEmpty()) {
            return;
        }
        List<Read> reads = List.copyOf(unconfirmed);
        unconfirmed.clear();
        isConfirming = true;
        Consumer<Consumer<Read>> finish = outcome -> {
            reads.forEach(outcome);
            Runnable next = () -> {
                isConfirming = false;
                confirmByWriting();
            };
            if (parts.isDiskFull()) {
                later(FullDiskRules.PROOF_INTERVAL_MS, next);
            } else {
                next.run();
            }
        };
        mark(
                CONFIRM_TIMEOUT_MS,
                committed -> finish.accept(read -> read.committed.run()),
                failure -> finish.accept(read -> read.failed.accept(failure)));
    }

    /**
     * The shard and the coordinator's thread learn of a new leader epoch at different times. A deposed coordinator is closed
     * meanwhile.
     */
    private void retrying(
            int retries, boolean wasAppended, Consumer<Failure> failed, Consumer<Consumer<Rejection>> attempt) {
        attempt.accept(rejection -> {
            ReplicaError error = rejection.error();
            boolean appended = wasAppended || rejection.appended();
            boolean isEpochChange = error == ReplicaError.NOT_LEADER_OR_FOLLOWER
                    || error == ReplicaError.FENCED_LEADER_EPOCH
                    || error == ReplicaError.UNKNOWN_LEADER_EPOCH;
            if (isEpochChange && retries > 0) {
                later(EPOCH_RETRY_MS, () -> retrying(retries - 1, appended, failed, attempt));
            } else {
                failed.accept(new Failure(error.name(), appended));
            }
        });
    }

    void later(int delayMs, Runnable action) {
        if (!isClosed) {
            parts.thread().later(delayMs, () -> runIfOpen(action));
        }
    }

    /** Runs an action on the coordinator's thread. May be called on any thread. */
    @Override
    public void execute(Runnable action) {
        parts.thread().execute(() -> runIfOpen(action));
    }

    private void runIfOpen(Runnable action) {
        if (!isClosed) {
            action.run();
        }
    }
}
