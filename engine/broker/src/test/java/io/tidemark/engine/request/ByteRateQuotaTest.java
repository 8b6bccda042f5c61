// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.runtime.SteppedBroker;
import io.tidemark.record.Compression;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ByteRateQuotaTest {
    private static final int RATE = 10_000;
    private static final RequestContext LIMITED = caller(Principal.user("1"));
    private static final ProduceRequest WRITE = SteppedBroker.write(0, Compression.NONE, 1, 4_900);

    private final SteppedBroker broker;
    private final List<ProduceResponse> written = new ArrayList<>();
    private final List<FetchResponse> fetched = new ArrayList<>();
    private final List<FetchRequests.Fetch> fetches = new ArrayList<>();

    ByteRateQuotaTest(@TempDir Path directory) throws IOException {
        broker = new SteppedBroker(directory, new MemoryLimits(96 << 20, 64 << 20), Authorizer.ALLOW_ALL);
        broker.limit("1", RATE);
    }

    @AfterEach
    void returnsAllMemory() throws IOException {
        fetches.forEach(FetchRequests.Fetch::close);
        broker.close();
    }

    private static RequestContext caller(Principal principal) {
        return new RequestContext(principal, "test", "peer", "");
    }

    private void write(RequestContext caller, int batches) {
        for (int i = 0; i < batches; i++) {
            ByteString batch = ByteString.copyFrom(WRITE.getBatch().toByteArray());
            broker.writes().produce(caller, WRITE.toBuilder().setBatch(batch).build(), () -> {}, written::add);
        }
        broker.run();
    }

    private FetchRequests.Fetch fetch(boolean decode) {
        FetchRequest.Builder request =
                FetchRequest.newBuilder().setDecodeRecords(decode).setMaxWaitMs(30_000);
        request.addPartitionsBuilder().setTopic("orders");
        FetchRequests.Fetch fetch = new FetchRequests(broker.path()).fetch(LIMITED, request.build(), new Responder<>() {
            @Override
            public void respond(FetchResponse response) {
                fetched.add(response);
            }

            @Override
            public void fail(String reason, Refusal refusal) {
                throw new AssertionError(reason);
            }
        });
        fetches.add(fetch);
        broker.run();
        return fetch;
    }

    @Test
    void acknowledgementsAreDelayedInOrderAndHoldNoBudget() {
        write(LIMITED, 4);
        assertThat(written).hasSize(2);
        assertThat(broker.path().memory().pools()).allMatch(pool -> pool.usedBytes() == 0);
        broker.limit("1", 0);
        write(LIMITED, 1);
        broker.advance(1_000);
        assertThat(written).extracting(ProduceResponse::getBaseOffset).containsExactly(0L, 1L, 2L, 3L, 4L);
        assertThat(written.get(3).getThrottleTimeMs()).isPositive();
    }

    @Test
    void aProducerThatNeverWaitsGetsItsRateAndDelaysNobodyElse() {
        for (int second = 0; second < 20; second++) {
            broker.advance(1_000);
            write(LIMITED, 50);
        }
        int before = written.size();
        write(caller(Principal.user("other")), 10);
        write(caller(Principal.node(1)), 10);
        assertThat(written).hasSize(before + 20);
        assertThat(written.get(before).getBaseOffset()).isBetween(40L, 46L);
        broker.advance(ByteRateQuota.DELAY_MAX_MS);
        assertThat(written)
                .hasSize(1_020)
                .extracting(ProduceResponse::getError)
                .containsOnly(ErrorCode.ERROR_CODE_UNSPECIFIED, ErrorCode.ERROR_CODE_OVERLOADED);
    }

    @Test
    void aRejectedBatchIsNotCharged() {
        broker.writes()
                .produceForKafka(
                        LIMITED,
                        SteppedBroker.write(0, Compression.NONE, 1, 9 * RATE).toBuilder()
                                .setLeaderEpoch(9)
                                .build(),
                        OptionalInt.empty(),
                        leaderEpoch -> false,
                        written::add);
        broker.run();
        assertThat(broker.path().quotas().produce().throttleMs(LIMITED)).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFetchInDebtWaitsWithoutRecordsAndGetsNoneUntilTheDebtIsPaid(boolean decode) {
        broker.fill(0, 3, 4 * RATE);
        fetch(decode).close();
        assertThat(fetched.get(0).getThrottleTimeMs()).isBetween(3_000, 3_100);
        fetch(decode).close();
        fetch(decode);
        assertThat(fetched).hasSize(1);
        assertThat(broker.path().memory().fetch().usedBytes()).isZero();

        broker.advance(ByteRateQuota.DELAY_MAX_MS);
        assertThat(fetched).hasSize(2);
        assertThat(fetched.get(1).getSerializedSize()).isLessThan(100);
        assertThat(fetched.get(1).getPartitions(0).getHighWatermark()).isEqualTo(3);
        fetch(decode);
        broker.advance(1_100);
        assertThat(fetched.get(2).getSerializedSize()).isGreaterThan(4 * RATE);
    }
}
