// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.runtime.SteppedBroker;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ProduceRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ProduceRequestsTest {
    private final SteppedBroker broker;

    ProduceRequestsTest(@TempDir Path directory) throws IOException {
        broker = new SteppedBroker(
                directory, new MemoryLimits(16 << 20, 16 << 20), (context, permission, name) -> !context.peer()
                        .equals("stranger"));
    }

    @AfterEach
    void returnsAllMemory() throws IOException {
        broker.close();
    }

    @Test
    void refusesOnlyTheWritesOfAPeerOverItsShareOrWithoutPermission() {
        List<String> outcomes = new ArrayList<>();
        for (String peer : List.of("greedy", "greedy", "stranger", "other")) {
            broker.writes()
                    .produce(
                            SteppedBroker.peer(peer),
                            SteppedBroker.write(0, Compression.NONE, 1, 600_000),
                            () -> {},
                            response -> outcomes.add(peer + " " + ErrorCodes.nameOf(response.getError())));
        }
        broker.run();

        assertThat(outcomes)
                .containsExactly(
                        "greedy OVERLOADED", "stranger NOT_AUTHORIZED", "greedy UNSPECIFIED", "other UNSPECIFIED");
    }

    @Test
    void aFloodOfProducerIdsStopsOnlyNewProducersOfItsPartition() {
        int accepted = 0;
        while (accepted < 20_000 && write(0, accepted, 0) == ErrorCode.ERROR_CODE_UNSPECIFIED) {
            accepted++;
        }

        assertThat(accepted).as("half of 4 MiB, at 200 bytes each").isEqualTo(10_486);
        assertThat(write(0, accepted, 0)).isEqualTo(ErrorCode.ERROR_CODE_OVERLOADED);
        assertThat(write(0, 0, 0)).as("a retry").isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
        assertThat(write(0, 0, 1)).as("a known producer").isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
        assertThat(write(1, accepted, 0)).as("another partition").isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
    }

    @Test
    void aQueuedBatchDecidesWhetherToResumeAfterTheOneBeforeItWasRefused() {
        List<String> events = new ArrayList<>();
        for (int sequence : List.of(40, 41)) {
            broker.writes()
                    .produceForKafka(
                            RequestContext.LOCAL,
                            idempotent(0, 7, sequence),
                            OptionalInt.empty(),
                            leaderEpoch -> events.add("decide " + sequence) && sequence == 41,
                            response -> events.add(response.getError().name()));
        }
        broker.run();

        assertThat(events)
                .containsExactly("decide 40", "ERROR_CODE_UNKNOWN_PRODUCER_ID", "decide 41", "ERROR_CODE_UNSPECIFIED");
    }

    @Test
    void onlyAnAuthorizedWriteToTheLeaderWaitsForTheLogToOpen() {
        List<ErrorCode> outcomes = new ArrayList<>();
        broker.whileOpening(0, () -> {
            assertThat(offer("user", 1, outcomes)).isFalse();
            assertThat(offer("stranger", 1, outcomes)).isTrue();
            assertThat(offer("user", 2, new ArrayList<>())).as("on a follower").isTrue();
        });

        assertThat(offer("user", 1, outcomes)).isTrue();
        assertThat(outcomes).containsExactly(ErrorCode.ERROR_CODE_NOT_AUTHORIZED, ErrorCode.ERROR_CODE_UNSPECIFIED);
    }

    private boolean offer(String peer, int brokerId, List<ErrorCode> outcomes) {
        boolean taken = broker.writes()
                .produceForKafka(
                        SteppedBroker.peer(peer),
                        SteppedBroker.write(0, Compression.NONE, 1, 1),
                        OptionalInt.of(brokerId),
                        leaderEpoch -> false,
                        response -> outcomes.add(response.getError()));
        broker.run();
        return taken;
    }

    private ErrorCode write(int partition, long producerId, int sequence) {
        return broker.produce(idempotent(partition, producerId, sequence));
    }

    private static ProduceRequest idempotent(int partition, long producerId, int sequence) {
        BatchBuilder batch = new BatchBuilder(Compression.NONE);
        batch.producer(producerId, (short) 0, sequence);
        batch.append(1, null, new byte[1], List.of());
        return SteppedBroker.write(partition, Compression.NONE, 1, 1).toBuilder()
                .setBatch(ByteString.copyFrom(batch.build(0, -1)))
                .build();
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void refusesABatchThatDecompressesBeyondItsPartOfTheHeap(Compression codec) {
        assertThat(broker.produce(SteppedBroker.write(0, codec, 1, 1_000_000)))
                .isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
        assertThat(broker.produce(SteppedBroker.write(0, codec, 1, 1_100_000)))
                .isEqualTo(ErrorCode.ERROR_CODE_BATCH_TOO_LARGE);
    }
}
