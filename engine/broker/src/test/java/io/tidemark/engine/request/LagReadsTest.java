// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.monitor.LagReader;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.ReplicaSurvey;
import io.tidemark.engine.runtime.SteppedBroker;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.LagQuery;
import io.tidemark.v1.LagReading;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ReadLagRequest;
import io.tidemark.v1.ReadLagResponse;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LagReadsTest {
    private final SteppedBroker broker;
    private final LagReader reader;
    private volatile long behindMs;

    LagReadsTest(@TempDir Path directory) throws IOException {
        broker = new SteppedBroker(directory, new MemoryLimits(96 << 20, 64 << 20), Authorizer.ALLOW_ALL);
        reader = new LagReader(
                new ReplicaSurvey(broker.path().directory(), broker.clock()), Authorizer.ALLOW_ALL, new Clock() {
                    @Override
                    public long monotonicMs() {
                        return broker.clock().monotonicMs();
                    }

                    @Override
                    public long wallMs() {
                        return broker.clock().wallMs() - behindMs;
                    }
                });
    }

    @AfterEach
    void stop() throws IOException {
        reader.close();
        broker.close();
    }

    @Test
    void aLagOfOnlyHiddenRecordsHasNoAge() {
        write(2);
        assertThat(ageMs(1)).isPositive();

        retract(1, 2);

        assertThat(ageMs(1)).isZero();
        assertThat(ageMs(0)).isPositive();
    }

    @Test
    void aCountLeavesOutHiddenRecordsAndThoseBeforeItsStart() {
        write(5);
        retract(2, 4);

        assertThat(read(LagQuery.newBuilder().setCountFromOffset(1)))
                .returns(5L, LagReading::getCountedEndOffset)
                .returns(2L, LagReading::getRecords);
    }

    @Test
    void aPlainLogIsNotReadBeyondTheFirstBatch() {
        write(5);
        write(5);

        assertThat(read(LagQuery.newBuilder().setCountFromOffset(0)).getCountedEndOffset())
                .isEqualTo(5);
    }

    @Test
    void aRecordThatArrivedWhileTheClockWasAheadStillAges() {
        write(1);
        behindMs = 86_400_000;
        assertThat(ageMs(0)).isPositive();

        behindMs = 86_400_000 - 60_000;

        assertThat(ageMs(0)).isGreaterThanOrEqualTo(60_000);
    }

    private void write(int records) {
        BatchBuilder batch = new BatchBuilder(Compression.NONE);
        IntStream.range(0, records).forEach(unused -> batch.append(100, null, new byte[1], List.of()));
        assertThat(broker.produce(ProduceRequest.newBuilder()
                        .setTopic("orders")
                        .setBatch(ByteString.copyFrom(batch.build(0, 0)))
                        .build()))
                .isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
    }

    private void retract(long startOffset, long endOffset) {
        broker.put(Retraction.newBuilder()
                .setId("a")
                .setTopicId(WireIds.toWire(SteppedBroker.TOPIC_ID))
                .addSpans(RetractedSpan.newBuilder()
                        .setStartOffset(startOffset)
                        .setEndOffset(endOffset)
                        .setArrivedUntilMs(Long.MAX_VALUE))
                .build());
    }

    private long ageMs(long offset) {
        LagReading reading = read(LagQuery.newBuilder().setOffset(offset));
        return reading.hasAgeMs() ? reading.getAgeMs() : -1;
    }

    private LagReading read(LagQuery.Builder query) {
        CompletableFuture<ReadLagResponse> response = reader.read(
                RequestContext.LOCAL,
                ReadLagRequest.newBuilder()
                        .addQueries(query.setTopicId(WireIds.toWire(SteppedBroker.TOPIC_ID)))
                        .build());
        while (!response.isDone() && !Thread.currentThread().isInterrupted()) {
            broker.run();
        }
        return response.join().getReadings(0);
    }
}
