// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ClientCall;
import io.grpc.Status;
import io.tidemark.engine.log.chronicle.ChronicleLogStore;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.runtime.SteppedBroker;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchServiceGrpc;
import io.tidemark.wire.ConnectionKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FetchStreamTest extends ListenerFixture {
    private static final int LARGE_BYTES = 200_000;
    private static final int LARGE = 0;
    private static final int SMALL = 1;
    private static final int EMPTY = 2;

    private final List<FetchResponse> responses = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Status.Code> end = new CompletableFuture<>();
    private final ClientCall<FetchRequest, FetchResponse> stream;

    FetchStreamTest(@TempDir Path directory) throws IOException {
        super(directory, new MemoryLimits(256 << 20, 256 << 20), ChronicleLogStore.open(directory.resolve("topics")));
        broker.fill(LARGE, 1, LARGE_BYTES);
        broker.fill(SMALL, 1, 100);
        broker.dropRecentBatches();
        stream = start(connect(ConnectionKind.CLIENT), FetchServiceGrpc.getFetchStreamMethod(), responses, end);
    }

    private static FetchRequest fetch(int partition, int maxWaitMs) {
        FetchRequest.Builder request = FetchRequest.newBuilder().setMaxWaitMs(maxWaitMs);
        request.addPartitionsBuilder().setTopic("orders").setPartition(partition);
        return request.build();
    }

    private void awaitFreeMemory() {
        await(() -> memory.fetch().usedBytes() == 0 && memory.open().usedBytes() == 0);
    }

    private void ask(FetchRequest request) {
        int count = responses.size();
        stream.request(1);
        stream.sendMessage(request);
        await(() -> responses.size() > count || end.isDone());
    }

    @Test
    void requestsGetTheResponsesOfUnaryCalls() {
        List<FetchRequest> requests =
                List.of(fetch(LARGE, 0), fetch(SMALL, 0), fetch(EMPTY, 0), fetch(99, 0), fetch(LARGE, 0));
        var unary = FetchServiceGrpc.newFutureStub(connect(ConnectionKind.CLIENT));

        requests.forEach(this::ask);
        stream.halfClose();

        assertThat(result(end)).isEqualTo(Status.Code.OK);
        assertThat(responses)
                .isEqualTo(requests.stream().map(unary::fetch).map(this::result).toList());
        assertThat(responses.get(0).getPartitions(0).getBatches().size()).isGreaterThan(LARGE_BYTES);
    }

    @Test
    void anIdleStreamHoldsNoMemory() {
        ask(fetch(SMALL, 0));
        ask(fetch(LARGE, 0));

        awaitFreeMemory();
        assertThat(end).isNotDone();
    }

    @Test
    void aResponseKeepsItsBudgetUntilItIsRead() {
        stream.sendMessage(fetch(LARGE, 0));
        await(() -> memory.fetch().usedBytes() > LARGE_BYTES);

        // A round trip through the same network thread and shard.
        result(FetchServiceGrpc.newFutureStub(connect(ConnectionKind.CLIENT)).fetch(fetch(EMPTY, 0)));
        assertThat(memory.fetch().usedBytes()).isGreaterThan(LARGE_BYTES);

        stream.request(1);
        awaitFreeMemory();
    }

    @Test
    void aRequestBehindAWaitingFetchEndsTheStream() {
        stream.sendMessage(fetch(EMPTY, 60_000));
        stream.sendMessage(fetch(SMALL, 0));

        assertThat(result(end)).isEqualTo(Status.Code.INVALID_ARGUMENT);
        awaitFreeMemory();
    }

    @Test
    void aCallerFarOverItsRequestQuotaCannotUseAStreamThatItOpenedEarlier() {
        ask(fetch(SMALL, 0));
        broker.limitRequestTime(1);
        broker.path().quotas().requests().charge(SteppedBroker.peer("other"), Long.MAX_VALUE);

        ask(fetch(SMALL, 0));

        assertThat(result(end)).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    }

    @Test
    void aWaitingFetchIsAnsweredAfterTheClientHasHalfClosed() {
        stream.request(1);
        stream.sendMessage(fetch(EMPTY, 60_000));
        stream.halfClose();
        await(() -> memory.open().usedBytes() > 0);

        broker.fill(EMPTY, 1, 100);

        assertThat(result(end)).isEqualTo(Status.Code.OK);
        assertThat(responses)
                .singleElement()
                .matches(got -> got.getPartitions(0).getHighWatermark() == 1);
    }

    @Test
    void cancellingEndsAWaitingFetch() {
        stream.sendMessage(fetch(EMPTY, 60_000));
        await(() -> memory.open().usedBytes() > 0);

        stream.cancel("enough", null);

        awaitFreeMemory();
        assertThat(responses).isEmpty();
    }

    @Test
    void anInvalidRequestEndsTheStreamAfterTheResponsesBeforeIt() {
        ask(fetch(LARGE, 0));
        ask(fetch(SMALL, -1));

        assertThat(result(end)).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(responses).hasSize(1);
        awaitFreeMemory();
    }
}
