// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.runtime.SteppedBroker;
import io.tidemark.record.Compression;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchedPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FetchRequestsTest {
    private final List<Call> calls = new ArrayList<>();
    private final SteppedBroker broker;
    private final MemoryPool pool;

    FetchRequestsTest(@TempDir Path directory) throws IOException {
        broker = new SteppedBroker(
                directory, new MemoryLimits(96 << 20, 64 << 20), (context, permission, name) -> !context.peer()
                        .equals("stranger"));
        pool = broker.path().memory().fetch();
    }

    @AfterEach
    void returnsAllMemory() throws IOException {
        calls.forEach(call -> call.fetch.close());
        broker.close();
    }

    private final class Call implements Responder<FetchResponse> {
        final FetchRequests.Fetch fetch;

        @Nullable
        FetchResponse response;

        @Nullable
        Refusal refusal;

        Call(String peer, FetchRequest.Builder request) {
            fetch = new FetchRequests(broker.path()).fetch(SteppedBroker.peer(peer), request.build(), this);
            calls.add(this);
            broker.run();
        }

        @Override
        public void respond(FetchResponse answer) {
            assertThat(response).isNull();
            response = answer;
        }

        @Override
        public void fail(String reason, Refusal refused) {
            refusal = refused;
        }

        int size() {
            return response == null ? 0 : response.getSerializedSize();
        }

        List<Boolean> hasRecords() {
            return Objects.requireNonNull(response).getPartitionsList().stream()
                    .map(partition -> !partition.getBatches().isEmpty())
                    .toList();
        }

        FetchedPartition first() {
            return Objects.requireNonNull(response).getPartitions(0);
        }
    }

    private static FetchRequest.Builder request(int partitions, long offset) {
        FetchRequest.Builder request = FetchRequest.newBuilder();
        for (int i = 0; i < partitions; i++) {
            request.addPartitionsBuilder().setTopic("orders").setPartition(i).setFetchOffset(offset);
        }
        return request;
    }

    /** Sends the responses in order, checking the unsent bytes each time. */
    private void assertAllFinishWithinBudget(int leastBytes) {
        assertThat(pool.isExhausted()).isTrue();
        List<Call> open = new ArrayList<>(calls);
        while (!open.isEmpty()) {
            assertThat(open.stream().mapToLong(Call::size).sum()).isLessThan(pool.capacityBytes() + 20_000);
            Call sent = open.stream()
                    .filter(call -> call.response != null)
                    .findFirst()
                    .orElseThrow();
            assertThat(sent.size()).isGreaterThan(leastBytes);
            open.remove(sent);
            sent.fetch.close();
            broker.run();
        }
    }

    @Test
    void aDefaultResponseFitsAStockClient() {
        IntStream.range(0, 8).forEach(partition -> broker.fill(partition, 1, 1_000_000));

        assertThat(new Call("a", request(8, 0)).size()).isBetween(2_000_000, 4 << 20);
    }

    @Test
    void aPartitionThatReachesTheResponseLimitIsTheLastWithRecords() {
        broker.fill(0, 3, 10_000);
        broker.fill(1, 1, 100);

        assertThat(new Call("a", request(2, 0).setMaxBytes(25_000)).hasRecords())
                .containsExactly(true, false);
    }

    @Test
    void aBatchThatDoesNotFitLeavesItsRoomToLaterPartitionsAndEndsTheWait() {
        broker.fill(0, 1, 10_000);
        broker.fill(1, 1, 20_000);
        broker.fill(2, 1, 100);
        FetchRequest.Builder request =
                request(3, 0).setMaxBytes(25_000).setMinBytes(25_000).setMaxWaitMs(3_000);

        assertThat(new Call("a", request).hasRecords()).containsExactly(true, false, true);
    }

    @Test
    void theLargestLegalFetchGetsOneShareOfThePool() {
        broker.fill(0, 10, 1_000_000);
        FetchRequest.Builder greedy = request(1, 0).setMaxBytes(Integer.MAX_VALUE);
        greedy.getPartitionsBuilder(0).setMaxBytes(Integer.MAX_VALUE);

        assertThat(new Call("a", greedy).size()).isBetween(1_000_000, (int) pool.shareBytes());
    }

    @Test
    void parkedConsumersThatWakeTogetherShareTheBudget() {
        IntStream.range(0, 50).forEach(i -> new Call("peer" + i, request(8, 0).setMaxWaitMs(1_000)));
        broker.fill(3, 1, 500_000);

        assertAllFinishWithinBudget(500_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCrowdedNodeServesEveryPartitionOfAClientThatKeepsItsOrder(boolean decoded) {
        broker.fill(0, 1, 10);
        IntStream.range(0, 64).forEach(i -> new Call("peer" + i, request(1, 0)));
        broker.fill(1, 1, 200_000);
        broker.fill(2, 1, 200_000);

        List<Integer> served = new ArrayList<>();
        for (int offset = 1; offset <= 20; offset++) {
            broker.fill(0, 1, 10);
            FetchRequest.Builder request = request(3, 0).setDecodeRecords(decoded);
            request.getPartitionsBuilder(0).setFetchOffset(offset);
            Call call = new Call("a", request);
            List<FetchedPartition> partitions =
                    Objects.requireNonNull(call.response).getPartitionsList();
            assertThat(partitions).extracting(FetchedPartition::getPartition).containsExactly(0, 1, 2);
            partitions.stream()
                    .filter(partition -> partition.getRecordsCount() > 0
                            || !partition.getBatches().isEmpty())
                    .forEach(partition -> served.add(partition.getPartition()));
            call.fetch.close();
        }

        assertThat(served).contains(0, 1, 2);
    }

    @Test
    void aConnectionThatNeverReadsDelaysNoOther() {
        broker.fill(0, 1, 1_000_000);
        IntStream.range(0, 50).forEach(i -> new Call("stalled", request(1, 0)));

        assertThat(new Call("other", request(1, 0)).size()).isGreaterThan(1_000_000);
    }

    @Test
    void decodedRecordsCountAtTheirDecodedSize() {
        broker.produce(SteppedBroker.write(0, Compression.ZSTD, 10, 500_000));

        FetchedPartition two =
                new Call("a", request(1, 3).setDecodeRecords(true).setMaxBytes(1_100_000)).first();
        assertThat(two.getRecordsList())
                .extracting(record -> record.getOffset())
                .containsExactly(3L, 4L);
        assertThat(two.getNextOffset()).isEqualTo(5);
        assertThat(new Call("b", request(1, 0).setDecodeRecords(true).setMaxBytes(1))
                        .first()
                        .getRecordsCount())
                .isOne();

        IntStream.range(0, 20).forEach(i -> new Call("peer" + i, request(1, 0).setDecodeRecords(true)));
        assertAllFinishWithinBudget(500_000);
    }

    @Test
    void waitsUntilThePartitionsTogetherHaveMinBytes() {
        broker.fill(0, 1, 10_000);
        Call call = new Call("a", request(2, 0).setMinBytes(100_000).setMaxWaitMs(3_000));
        broker.fill(0, 5, 10_000);
        assertThat(call.response).isNull();
        assertThat(pool.usedBytes()).isZero();

        broker.fill(1, 5, 10_000);

        assertThat(call.size()).isGreaterThan(100_000);
    }

    @Test
    void respondsWithLessThanMinBytesWhenTheWaitEnds() {
        broker.fill(0, 1, 1_000);
        Call call = new Call("a", request(2, 0).setMinBytes(100_000).setMaxWaitMs(3_000));
        broker.fill(1, 1, 1_000);
        broker.advance(2_900);
        assertThat(call.response).isNull();

        broker.advance(200);

        assertThat(call.size()).isGreaterThan(2_000);
    }

    @Test
    void tooManyParkedFetchesAreRefusedWhileReadsGoOn() {
        IntStream.range(0, 1_500)
                .forEach(i -> new Call("peer" + i % 10, request(8, 0).setMaxWaitMs(1_000)));

        assertThat(calls.get(0).response).isNull();
        assertThat(calls.get(1_499).first().getError()).isEqualTo(ErrorCode.ERROR_CODE_OVERLOADED);
        assertThat(new Call("reader", request(1, 0)).first().getError()).isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
    }

    @Test
    void aRequestThatCanNeverFitIsInvalid() {
        assertThat(new Call("a", request(30_000, 0)).refusal)
                .extracting(Refusal::error)
                .isEqualTo(ErrorCode.ERROR_CODE_INVALID_REQUEST);
    }

    @Test
    void aCallerWithoutPermissionGetsNoRecords() {
        broker.fill(0, 1, 10);

        FetchedPartition refused = new Call("stranger", request(1, 0)).first();

        assertThat(refused.getError()).isEqualTo(ErrorCode.ERROR_CODE_NOT_AUTHORIZED);
        assertThat(refused.getBatches()).isEmpty();
    }
}
