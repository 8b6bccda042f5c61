// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static io.tidemark.v1.Isolation.ISOLATION_READ_UNCOMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.replication.GrantPosition;
import io.tidemark.engine.replication.OffsetInput;
import io.tidemark.engine.replication.OpenTransaction;
import io.tidemark.engine.runtime.SteppedBroker;
import io.tidemark.engine.runtime.TransactionGrants;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.Batches;
import io.tidemark.record.ClosedTransaction;
import io.tidemark.record.Compression;
import io.tidemark.record.Crc;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import io.tidemark.security.FairShare;
import io.tidemark.v1.AbortedTransaction;
import io.tidemark.v1.Acks;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchPartition;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.ListedOffset;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TransactionalPartitionTest {
    private static final PartitionKey KEY = new PartitionKey(SteppedBroker.TOPIC_ID, 0);
    private static final long TIME_MS = 1_000;

    private final SteppedBroker broker;
    private final PartitionTransactions transactions;
    private final List<FetchRequests.Fetch> fetches = new ArrayList<>();
    private final List<TransactionGrants.Request> asked = new ArrayList<>();
    private final Map<Long, Integer> sequences = new HashMap<>();
    private final Map<Long, Long> numbers = new HashMap<>();

    TransactionalPartitionTest(@TempDir Path directory) throws IOException {
        broker =
                new SteppedBroker(directory, new MemoryLimits(96 << 20, 64 << 20), (context, permission, name) -> true);
        transactions = new PartitionTransactions(broker.path().directory());
        broker.path().directory().useGrants((request, answer) -> {
            asked.add(request);
            answer.accept(TransactionGrants.Answer.granted(numbers.getOrDefault(request.producerId(), 0L)));
        });
    }

    @AfterEach
    void returnsAllMemory() throws IOException {
        fetches.forEach(FetchRequests.Fetch::close);
        broker.close();
    }

    private static final class Outcome<T> implements Responder<T> {
        volatile @Nullable T response;
        volatile @Nullable Refusal refusal;

        @Override
        public void respond(T answer) {
            response = answer;
        }

        @Override
        public void fail(String reason, Refusal refused) {
            refusal = refused;
        }
    }

    private <T> T await(Outcome<T> outcome) {
        do {
            broker.run();
        } while (outcome.response == null
                && outcome.refusal == null
                && !Thread.currentThread().isInterrupted());
        return Objects.requireNonNull(outcome.response);
    }

    private ProduceRequest.Builder request(long producerId) {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        builder.producer(producerId, (short) 0, sequences.merge(producerId, 1, Integer::sum) - 1);
        builder.append(TIME_MS, null, new byte[10], List.of());
        ByteBuffer batch = builder.build(0, 0);
        RecordBatch.setTransactional(batch, true);
        return ProduceRequest.newBuilder()
                .setTopic("orders")
                .setTransactionalId("id-" + producerId)
                .setBatch(ByteString.copyFrom(batch));
    }

    private void write(long producerId) {
        assertThat(broker.produce(request(producerId).build())).isEqualTo(ERROR_CODE_UNSPECIFIED);
    }

    private void end(long producerId, boolean isCommit) {
        long number = numbers.merge(producerId, 1L, Long::sum) - 1;
        Outcome<ErrorCode> outcome = new Outcome<>();
        transactions.writeMarker(
                KEY,
                new TransactionMarker(producerId, (short) 0, number, isCommit, TIME_MS),
                OptionalInt.empty(),
                1_000,
                outcome::respond);
        assertThat(await(outcome)).isEqualTo(ERROR_CODE_UNSPECIFIED);
    }

    private static FetchRequest.Builder from(long offset) {
        return FetchRequest.newBuilder()
                .addPartitions(FetchPartition.newBuilder().setTopic("orders").setFetchOffset(offset));
    }

    private Outcome<FetchResponse> start(FetchRequest.Builder request) {
        Outcome<FetchResponse> outcome = new Outcome<>();
        fetches.add(new FetchRequests(broker.path()).fetch(RequestContext.LOCAL, request.build(), outcome));
        broker.run();
        return outcome;
    }

    private FetchedPartition fetch(FetchRequest.Builder request) {
        return await(start(request)).getPartitions(0);
    }

    private static List<ByteBuffer> batches(FetchedPartition fetched) {
        return Batches.split(ByteBuffer.wrap(fetched.getBatches().toByteArray()));
    }

    private static List<Long> offsets(FetchedPartition fetched) {
        List<Long> offsets = new ArrayList<>();
        batches(fetched).forEach(batch -> BatchRecords.of(batch).forEach(record -> offsets.add(record.offset())));
        return offsets;
    }

    private long lookUp(OffsetInput.Spec spec, boolean readsCommitted) {
        PartitionRef partition = new PartitionRef("orders", ByteString.EMPTY, 0);
        Outcome<List<ListedOffset>> outcome = new Outcome<>();
        new OffsetRequests(broker.path())
                .lookUp(
                        RequestContext.LOCAL,
                        List.of(new OffsetQuery(partition, spec, TIME_MS, OptionalInt.empty(), readsCommitted)),
                        outcome);
        return await(outcome).get(0).getOffset();
    }

    /** Offsets: 0 aborted, 1 committed, 2 plain, 3 and 4 markers, 5 open, 6 plain. */
    private void interleave() {
        write(1);
        write(2);
        broker.fill(0, 1, 10);
        end(1, false);
        end(2, true);
        write(1);
        broker.fill(0, 1, 10);
    }

    @Test
    void aReaderThatKnowsNoTransactionsGetsOnlyCommittedRecordsInValidPlainBatches() {
        interleave();

        FetchedPartition fetched = fetch(from(0));

        assertThat(offsets(fetched)).containsExactly(1L, 2L);
        assertThat(batches(fetched))
                .hasSize(5)
                .allMatch(Crc::matches)
                .noneMatch(batch -> RecordBatch.isTransactional(batch) || RecordBatch.isControl(batch));
        assertThat(fetched.getLastStableOffset()).isEqualTo(5);
        assertThat(fetched.getHighWatermark()).isEqualTo(7);
        assertThat(fetched.getAbortedTransactionsList()).isEmpty();
    }

    @Test
    void plainRecordsSkipAbortsAndMarkers() {
        interleave();

        FetchedPartition fetched = fetch(from(0).setDecodeRecords(true));

        assertThat(fetched.getRecordsList()).map(record -> record.getOffset()).containsExactly(1L, 2L);
        assertThat(fetched.getNextOffset()).isEqualTo(5);
    }

    @Test
    void anAbortIsKnownAlthoughItsMarkerIsBeyondTheResponse() {
        interleave();

        assertThat(offsets(fetch(from(0).setMaxBytes(1)))).isEmpty();
        assertThat(offsets(fetch(from(1).setMaxBytes(1)))).containsExactly(1L);
        assertThat(fetch(from(0).setMaxBytes(1).setRawBatches(true)).getAbortedTransactionsList())
                .containsExactly(AbortedTransaction.newBuilder()
                        .setProducerId(1)
                        .setFirstOffset(0)
                        .build());
    }

    @Test
    void aRawReaderGetsTheStoredBatchesAndAbortsOnlyIfItReadsCommitted() {
        interleave();

        FetchedPartition committed = fetch(from(0).setRawBatches(true));
        FetchedPartition uncommitted = fetch(from(0).setRawBatches(true).setIsolation(ISOLATION_READ_UNCOMMITTED));

        assertThat(offsets(committed)).containsExactly(0L, 1L, 2L, 3L, 4L);
        assertThat(committed.getAbortedTransactionsCount()).isOne();
        assertThat(ClosedTransaction.of(batches(committed).get(4)))
                .isEqualTo(new ClosedTransaction(new TransactionMarker(2, (short) 0, 0, true, TIME_MS), 1, 4));
        assertThat(offsets(uncommitted)).hasSize(7);
        assertThat(uncommitted.getAbortedTransactionsList()).isEmpty();
    }

    @Test
    void readUncommittedShowsEveryRecordButNoMarker() {
        interleave();

        assertThat(offsets(fetch(from(0).setIsolation(ISOLATION_READ_UNCOMMITTED))))
                .containsExactly(0L, 1L, 2L, 5L, 6L);
    }

    @Test
    void aBatchAtTheStableOffsetIsWithheldUntilItsCommitWakesTheReader() {
        write(1);
        Outcome<FetchResponse> waiting = start(from(0).setMaxWaitMs(60_000));
        write(1);
        assertThat(waiting.response).isNull();

        end(1, true);

        assertThat(offsets(await(waiting).getPartitions(0))).containsExactly(0L, 1L);
    }

    @Test
    void lookupsDoNotSeeOpenDataUnlessTheyReadUncommitted() {
        write(1);

        assertThat(lookUp(OffsetInput.Spec.LATEST, true)).isZero();
        assertThat(lookUp(OffsetInput.Spec.TIMESTAMP, true)).isEqualTo(-1);
        assertThat(lookUp(OffsetInput.Spec.MAX_TIMESTAMP, true)).isEqualTo(-1);
        assertThat(lookUp(OffsetInput.Spec.LATEST, false)).isOne();
        assertThat(lookUp(OffsetInput.Spec.TIMESTAMP, false)).isZero();
    }

    @Test
    void aTransferStopsAtTheStableOffset() {
        interleave();

        FetchedPartition fetched = fetch(from(0).setTransfer(true));

        assertThat(offsets(fetched)).containsExactly(1L, 2L);
        assertThat(fetched.getTransfer().getArrivalTimesMsCount()).isEqualTo(5);
        assertThat(fetched.getTransfer().getMayEndInTransaction()).isFalse();
        assertThat(fetch(from(2).setTransfer(true).setMaxBytes(1)).getTransfer().getMayEndInTransaction())
                .isTrue();
        assertThat(fetch(from(5).setTransfer(true)).getTransfer().getCompleteUntilMs())
                .isZero();
        assertThat(start(from(0).setTransfer(true).setIsolation(ISOLATION_READ_UNCOMMITTED)).refusal)
                .isNotNull();
        assertThat(start(from(0).setDecodeRecords(true).setRawBatches(true)).refusal)
                .isNotNull();
    }

    @Test
    void aTransferReportsABatchThatHasLostItsCommitTime() {
        write(1);
        end(1, true);
        assertThat(fetch(from(0).setTransfer(true)).getTransfer().getCleanedEndOffset())
                .isZero();
        List<ByteBuffer> stored = batches(fetch(from(0).setRawBatches(true)));
        ByteBuffer data = stored.get(0);
        assertThat(TransferInfos.mayLackCommitTimes(List.of(data), 1, false)).isFalse();

        RecordBatch.setTransactional(data, false);

        assertThat(TransferInfos.mayLackCommitTimes(stored, 0, true))
                .as("followed by its marker")
                .isTrue();
        assertThat(TransferInfos.mayLackCommitTimes(List.of(data), 1, false))
                .as("its marker may be in the next response")
                .isTrue();
        assertThat(TransferInfos.mayLackCommitTimes(List.of(data), 1, true))
                .as("of a producer without transactions")
                .isFalse();
        assertThat(TransferInfos.mayLackCommitTimes(List.of(data), 0, false))
                .as("not compacted")
                .isFalse();
    }

    @Test
    void oneGrantCoversATransactionWhichIsListedWhileOpen() {
        write(1);
        write(1);
        end(1, true);
        write(1);

        CompletableFuture<Map<PartitionKey, List<OpenTransaction>>> open = transactions.open();
        broker.run();

        assertThat(asked)
                .hasSize(2)
                .containsOnly(new TransactionGrants.Request(
                        KEY, "id-1", 1, (short) 0, true, FairShare.EXEMPT, GrantPosition.UNKNOWN));
        assertThat(open.join()).containsOnlyKeys(KEY);
        assertThat(open.join().get(KEY)).singleElement().satisfies(transaction -> {
            assertThat(transaction.firstOffset()).isEqualTo(3);
            assertThat(transaction.lastMarkerNumber()).isZero();
        });
    }

    @Test
    void theProducerGetsItsCoordinatorsRefusal() {
        ErrorCode error = ErrorCode.ERROR_CODE_TRANSACTION_TOO_LARGE;
        broker.path()
                .directory()
                .useGrants((request, answer) -> answer.accept(TransactionGrants.Answer.refused(error, "why")));
        Outcome<ProduceResponse> outcome = new Outcome<>();

        broker.writes().produce(RequestContext.LOCAL, request(1).build(), () -> {}, outcome::respond);

        assertThat(await(outcome).getError()).isEqualTo(error);
        assertThat(await(outcome).getErrorMessage()).isEqualTo("why");
        assertThat(lookUp(OffsetInput.Spec.LATEST, false)).isZero();
    }

    @Test
    void markersWithoutRecordsCannotUseUpTheMemoryForProducers() {
        // Room for 50 producers.
        PartitionTransactions small =
                new PartitionTransactions(broker.path().directory(), new MemoryLimits(40_000, 40_000));
        List<ErrorCode> answers = new ArrayList<>();
        for (int id = 0; id < 100; id++) {
            small.writeMarker(
                    KEY,
                    new TransactionMarker(id, (short) 0, 0, true, TIME_MS),
                    OptionalInt.empty(),
                    1_000,
                    answers::add);
        }
        broker.run();
        broker.advance(2_000);
        answers.clear();

        for (int id = 0; id < 100; id++) {
            small.writeMarker(
                    KEY,
                    new TransactionMarker(id, (short) 0, 0, true, TIME_MS),
                    OptionalInt.empty(),
                    1_000,
                    answers::add);
        }
        broker.run();

        assertThat(answers).hasSize(100).containsOnly(ERROR_CODE_UNSPECIFIED);
        assertThat(lookUp(OffsetInput.Spec.LATEST, true)).isEqualTo(25);
    }

    @Test
    void theFlagTheIdAndAcksAllGoTogether() {
        assertThat(List.of(
                        request(1).clearTransactionalId(),
                        request(2).setAcks(Acks.ACKS_LEADER),
                        SteppedBroker.write(0, Compression.NONE, 1, 1).toBuilder()
                                .setTransactionalId("id")))
                .map(request -> broker.produce(request.build()))
                .containsOnly(ErrorCode.ERROR_CODE_INVALID_REQUEST);
        assertThat(asked).isEmpty();
    }
}
