// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import com.google.protobuf.MessageLite;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.replication.DeleteInput;
import io.tidemark.engine.replication.EpochHistory;
import io.tidemark.engine.replication.OffsetInput;
import io.tidemark.engine.replication.OpenTransaction;
import io.tidemark.engine.replication.ReplicaError;
import io.tidemark.engine.replication.ReplicaTransactions;
import io.tidemark.engine.runtime.HostInput;
import io.tidemark.engine.runtime.OffsetReply;
import io.tidemark.engine.runtime.PartitionHost;
import io.tidemark.engine.runtime.ReadOptions;
import io.tidemark.engine.runtime.Rejection;
import io.tidemark.engine.runtime.tier.TierRead;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.DeleteRecordsPartition;
import io.tidemark.v1.DeleteRecordsRequest;
import io.tidemark.v1.DeleteRecordsResponse;
import io.tidemark.v1.DeletedRecords;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.Isolation;
import io.tidemark.v1.LeaderHint;
import io.tidemark.v1.ListOffsetsPartition;
import io.tidemark.v1.ListOffsetsRequest;
import io.tidemark.v1.ListOffsetsResponse;
import io.tidemark.v1.ListedOffset;
import io.tidemark.v1.LogFork;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Offset look-ups and record deletions. Each asks all its partitions at once and responds after the last. Thread-safe. */
public final class OffsetRequests {
    private final DataPath path;
    private final TopicAccess topics;

    /** Holds no state of its own. */
    public OffsetRequests(DataPath path) {
        this.path = path;
        this.topics = path.topics();
    }

    /** Looks up the earliest offset, the latest, or the first at or after a time. */
    public void list(RequestContext context, ListOffsetsRequest request, Responder<ListOffsetsResponse> out) {
        gather(
                context,
                request.getPartitionsList(),
                MessageLite::getSerializedSize,
                (ListOffsetsPartition wanted, Consumer<ListedOffset> done) ->
                        new Lookup(context, queryOf(wanted), false, done).start(context),
                all -> ListOffsetsResponse.newBuilder().addAllPartitions(all).build(),
                out);
    }

    /**
     * Like {@link #list}, with every kind of look-up that a partition supports. The results are in the order of the queries. As in
     * Kafka, the offset of a record comes with that record's leader epoch.
     */
    public void lookUp(RequestContext context, List<OffsetQuery> queries, Responder<List<ListedOffset>> out) {
        gather(
                context,
                queries,
                query -> query.partition().topic().length(),
                (OffsetQuery query, Consumer<ListedOffset> done) ->
                        new Lookup(context, query, true, done).start(context),
                Function.identity(),
                out);
    }

    private static OffsetQuery queryOf(ListOffsetsPartition wanted) {
        OptionalInt leaderEpoch =
                wanted.hasCurrentLeaderEpoch() ? OptionalInt.of(wanted.getCurrentLeaderEpoch()) : OptionalInt.empty();
        OffsetInput.Spec spec =
                switch (wanted.getSpec()) {
                    case OFFSET_SPEC_EARLIEST -> OffsetInput.Spec.EARLIEST;
                    case OFFSET_SPEC_LATEST -> OffsetInput.Spec.LATEST;
                    default -> OffsetInput.Spec.TIMESTAMP;
                };
        return new OffsetQuery(
                new PartitionRef(wanted.getTopic(), wanted.getTopicId(), wanted.getPartition()),
                spec,
                wanted.getTimestampMs(),
                leaderEpoch,
                wanted.getIsolation() != Isolation.ISOLATION_READ_UNCOMMITTED);
    }

    /** Raises the log start offsets. */
    public void delete(RequestContext context, DeleteRecordsRequest request, Responder<DeleteRecordsResponse> out) {
        if (request.getTimeoutMs() < 0 || request.getTimeoutMs() > ProduceRequests.TIMEOUT_LIMIT_MS) {
            out.fail("INVALID_TIMEOUT", Refusal.invalid("timeout_ms must be 0 to " + ProduceRequests.TIMEOUT_LIMIT_MS));
            return;
        }
        int timeoutMs = request.getTimeoutMs() == 0 ? ProduceRequests.DEFAULT_TIMEOUT_MS : request.getTimeoutMs();
        gather(
                context,
                request.getPartitionsList(),
                MessageLite::getSerializedSize,
                (DeleteRecordsPartition wanted, Consumer<DeletedRecords> done) -> new Deletion(
                                wanted, timeoutMs, done.andThen(result -> audit(context, wanted, result)))
                        .start(context),
                all -> DeleteRecordsResponse.newBuilder().addAllPartitions(all).build(),
                out);
    }

    private void audit(RequestContext context, DeleteRecordsPartition wanted, DeletedRecords result) {
        // A caller without rights can cause these errors, and must not be able to fill the log of changes.
        boolean permitted =
                switch (result.getError()) {
                    case ERROR_CODE_NOT_AUTHORIZED, ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION, ERROR_CODE_INVALID_REQUEST ->
                        false;
                    default -> true;
                };
        if (permitted) {
            path.authorizer().audit().changed(context, "DeleteRecords", wanted, result.getError());
        }
    }

    private <Q, A, R> void gather(
            RequestContext context,
            List<Q> partitions,
            ToIntFunction<Q> sizeBytes,
            BiConsumer<Q, Consumer<A>> ask,
            Function<List<A>, R> response,
            Responder<R> out) {
        MemoryPool.Lease lease = path.lease(path.memory().open(), context);
        int requestBytes = partitions.stream().mapToInt(sizeBytes).sum();
        Refusal refusal = path.admit(lease, partitions.size(), requestBytes);
        if (refusal != null) {
            out.fail(refusal);
            return;
        }
        GatheredAnswers<A> answers = new GatheredAnswers<>(partitions.size(), all -> {
            lease.release();
            out.respond(response.apply(all));
        });
        for (int i = 0; i < partitions.size(); i++) {
            int index = i;
            ask.accept(partitions.get(i), answer -> answers.put(index, answer));
        }
        answers.allAsked();
    }

    /** The part of a request that concerns one partition. */
    private abstract class Part implements OffsetReply, HostInput {
        private final Permission permission;
        private final PartitionRef partition;
        private @Nullable PartitionKey key;
        private TopicAccess hints = topics;

        /** The promotions of the topic; none while it is a copy. */
        List<LogFork> forks = List.of();

        Part(Permission permission, PartitionRef partition) {
            this.permission = permission;
            this.partition = partition;
        }

        abstract void failed(Refusal refusal, long logStartOffset, @Nullable LeaderHint leader);

        /** Appended to the error's description. */
        String causeOf(Rejection rejection) {
            return "";
        }

        final void start(RequestContext context) {
            TopicAccess.Resolved target = topics.resolve(context, permission, partition);
            key = target.key();
            hints = topics.seenBy(context);
            forks = ForkedEpochs.forksOf(target.topic());
            TopicImage topic = target.topic();
            Refusal moved = topic == null || permission != Permission.TOPIC_DESCRIBE
                    ? null
                    : MovedTopics.ofLookup(context, path.image().get(), topic.name());
            if (key == null) {
                failed(new Refusal(target.error(), target.message()), -1, null);
            } else if (moved != null) {
                failed(moved, -1, null);
            } else if (!path.directory().shardFor(key).submit(key, this, this)) {
                failed(path.overloaded(DataPath.SHARD_FULL), -1, null);
            }
        }

        @Override
        public final void rejected(Rejection rejection) {
            ErrorCode error = ErrorCodes.of(rejection.error());
            failed(
                    new Refusal(error, ErrorCodes.describe(error, false) + causeOf(rejection)),
                    rejection.logStartOffset(),
                    hints.leaderOf(Objects.requireNonNull(key)));
        }
    }

    private final class Lookup extends Part {
        private final OffsetQuery wanted;
        private final Consumer<ListedOffset> done;
        private final ListedOffset.Builder answer;
        private final boolean wantsRecordEpoch;
        private @Nullable EpochHistory epochs;
        private @Nullable ForkedEpochs forked;
        private final TierRead tier;

        Lookup(RequestContext context, OffsetQuery wanted, boolean asKafka, Consumer<ListedOffset> done) {
            super(Permission.TOPIC_DESCRIBE, wanted.partition());
            this.tier = new TierRead(path.authorizer().shareOf(context), TierRead.NO_WAIT);
            this.wantsRecordEpoch =
                    asKafka && wanted.spec() != OffsetInput.Spec.LATEST && wanted.spec() != OffsetInput.Spec.EPOCH_END;
            this.wanted = wanted;
            this.done = done;
            this.answer = ListedOffset.newBuilder()
                    .setTopic(wanted.partition().topic())
                    .setPartition(wanted.partition().partition());
        }

        /** The end of an epoch is compared with positions to detect a truncation, so it covers the whole log, as in Kafka. */
        @Override
        public ReadOptions options() {
            boolean stopsAtCut =
                    switch (wanted.spec()) {
                        case LATEST, TIMESTAMP, MAX_TIMESTAMP -> true;
                        default -> false;
                    };
            return new ReadOptions(
                    ReadOptions.Reader.CONSUMER,
                    false,
                    stopsAtCut,
                    () -> path.hidden(Objects.requireNonNull(super.key)),
                    tier);
        }

        @Override
        String causeOf(Rejection rejection) {
            return tier.cause();
        }

        @Override
        public void apply(PartitionHost host, long nowMs) {
            epochs = wantsRecordEpoch ? host.replica().epochs() : null;
            forked = wanted.spec() == OffsetInput.Spec.EPOCH_END
                    ? ForkedEpochs.of(forks, wanted.partition().partition(), (int) wanted.argument(), host.replica())
                    : null;
            long argument = forked == null ? wanted.argument() : forked.epochToLookUp();
            host.offsets(
                    this,
                    token -> new OffsetInput(
                            token, wanted.spec(), argument, wanted.leaderEpoch(), wanted.readsCommitted()),
                    nowMs);
        }

        @Override
        public void found(long offset, long timestampMs, int leaderEpoch) {
            if (forked != null && offset >= 0) {
                done.accept(answer.setOffset(forked.end(offset))
                        .setTimestampMs(timestampMs)
                        .setLeaderEpoch(forked.readerEpoch())
                        .build());
                return;
            }
            done.accept(answer.setOffset(offset)
                    .setTimestampMs(timestampMs)
                    .setLeaderEpoch(epochs == null ? leaderEpoch : epochs.leaderEpochAt(offset))
                    .build());
        }

        @Override
        void failed(Refusal refusal, long logStartOffset, @Nullable LeaderHint leader) {
            if (leader != null) {
                answer.setCurrentLeader(leader);
            }
            answer.setError(refusal.error()).setErrorMessage(refusal.message());
            done.accept(answer.setOffset(-1).setTimestampMs(-1).build());
        }
    }

    private final class Deletion extends Part {
        private final DeleteRecordsPartition wanted;
        private final int timeoutMs;
        private final Consumer<DeletedRecords> done;
        private final DeletedRecords.Builder answer;
        private @Nullable ReplicaTransactions transactions;

        Deletion(DeleteRecordsPartition wanted, int timeoutMs, Consumer<DeletedRecords> done) {
            super(
                    Permission.TOPIC_DELETE,
                    new PartitionRef(wanted.getTopic(), wanted.getTopicId(), wanted.getPartition()));
            this.wanted = wanted;
            this.timeoutMs = timeoutMs;
            this.done = done;
            this.answer =
                    DeletedRecords.newBuilder().setTopic(wanted.getTopic()).setPartition(wanted.getPartition());
        }

        @Override
        public void apply(PartitionHost host, long nowMs) {
            OptionalInt leaderEpoch =
                    wanted.hasLeaderEpoch() ? OptionalInt.of(wanted.getLeaderEpoch()) : OptionalInt.empty();
            transactions = host.replica().transactions();
            host.delete(
                    this,
                    token -> new DeleteInput(token, wanted.getBeforeOffset(), leaderEpoch, nowMs + timeoutMs),
                    nowMs);
        }

        /** Only the leader's replica gives these errors, so they arrive on the shard. */
        @Override
        String causeOf(Rejection rejection) {
            if (rejection.error() == ReplicaError.REQUEST_TIMED_OUT) {
                return ": the leader has deleted the records, but they can return until every replica that may lead has"
                        + " confirmed that; restore what 'tidemark cluster health' reports, and repeat the deletion";
            }
            if (rejection.error() != ReplicaError.OFFSET_NOT_AVAILABLE || transactions == null) {
                return "";
            }
            List<OpenTransaction> open = transactions.open();
            long stableOffset = transactions.lastStableOffset();
            if (open.isEmpty() || open.get(0).firstOffset() > stableOffset) {
                return ": the marker of the transaction at offset " + stableOffset + " is not replicated yet; retry";
            }
            return ": producer " + open.get(0).producerId() + " has an open transaction from offset " + stableOffset
                    + "; wait for it to end, or find its id with 'tidemark transaction list'"
                    + " and run 'tidemark transaction abort ID'";
        }

        @Override
        public void found(long offset, long timestampMs, int leaderEpoch) {
            done.accept(answer.setLogStartOffset(offset).build());
        }

        @Override
        void failed(Refusal refusal, long logStartOffset, @Nullable LeaderHint leader) {
            if (leader != null) {
                answer.setCurrentLeader(leader);
            }
            answer.setError(refusal.error()).setErrorMessage(refusal.message());
            done.accept(answer.setLogStartOffset(logStartOffset).build());
        }
    }
}
