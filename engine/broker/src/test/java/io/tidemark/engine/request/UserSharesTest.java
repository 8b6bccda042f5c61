// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.runtime.SteppedBroker;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.ImportRequest;
import io.tidemark.v1.ImportResponse;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One user with many connections against a second one, on the data path. */
class UserSharesTest {
    private final List<FetchRequests.Fetch> fetches = new ArrayList<>();
    private final SteppedBroker broker;
    private int connections;

    UserSharesTest(@TempDir Path directory) throws IOException {
        broker = new SteppedBroker(directory, new MemoryLimits(16 << 20, 16 << 20), Authorizer.ALLOW_ALL);
    }

    @AfterEach
    void returnsAllMemory() throws IOException {
        fetches.forEach(FetchRequests.Fetch::close);
        broker.close();
    }

    private RequestContext connect(String user) {
        return new RequestContext(Principal.user(user), "test", "peer" + connections++, "");
    }

    /** The error message of a new producer's first write. */
    private String startProducer(String user, int partition) {
        BatchBuilder batch = new BatchBuilder(Compression.NONE);
        batch.producer(connections, (short) 0, 0);
        batch.append(1, null, new byte[1], List.of());
        ProduceRequest request = ProduceRequest.newBuilder()
                .setTopic("orders")
                .setPartition(partition)
                .setBatch(ByteString.copyFrom(batch.build(0, -1)))
                .build();
        List<ProduceResponse> responses = new ArrayList<>();
        broker.writes().produce(connect(user), request, () -> {}, responses::add);
        broker.run();
        return responses.get(0).getErrorMessage();
    }

    @Test
    void producerIdsOnManyPartitionsLeaveRoomForAnotherUser() {
        int accepted = 0;
        for (int partition = 0; partition < 7; partition++) {
            while (accepted < 30_000 && startProducer("greedy", partition).isEmpty()) {
                accepted++;
            }
        }

        assertThat(accepted).as("86 % of 4 MiB, at 200 bytes each").isBetween(18_000, 18_100);
        assertThat(startProducer("greedy", 7)).contains("User:greedy", "producer ids");
        assertThat(startProducer("second", 7)).isEmpty();
    }

    @Test
    void unacknowledgedWritesLeaveRoomForAnotherUser() {
        List<ProduceResponse> refused = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            broker.writes()
                    .produce(
                            connect("greedy"),
                            SteppedBroker.write(0, Compression.NONE, 1, 100_000),
                            () -> {},
                            refused::add);
        }
        assertThat(refused).isNotEmpty().allMatch(response -> response.getErrorMessage()
                .contains("User:greedy"));

        List<ProduceResponse> second = new ArrayList<>();
        broker.writes()
                .produce(
                        connect("second"), SteppedBroker.write(0, Compression.NONE, 1, 100_000), () -> {}, second::add);
        broker.run();

        assertThat(second).map(ProduceResponse::getError).containsExactly(ErrorCode.ERROR_CODE_UNSPECIFIED);
    }

    /** Nothing if the fetch is parked, otherwise its error message. */
    private List<String> poll(String user) {
        List<String> outcome = new ArrayList<>();
        FetchRequest.Builder request =
                FetchRequest.newBuilder().setMaxWaitMs(30_000).setMinBytes(1);
        request.addPartitionsBuilder().setTopic("orders");
        FetchRequests.Fetch fetch = new FetchRequests(broker.path())
                .fetch(connect(user), request.build(), new Responder<>() {
                    @Override
                    public void respond(FetchResponse response) {
                        outcome.add(response.getPartitions(0).getErrorMessage());
                    }

                    @Override
                    public void fail(String reason, Refusal refusal) {
                        outcome.add(refusal.message());
                    }
                });
        broker.run();
        if (outcome.isEmpty()) {
            fetches.add(fetch);
        } else {
            fetch.close();
        }
        return outcome;
    }

    @Test
    void parkedFetchesLeaveRoomForAnotherUser() {
        for (int i = 0; i < 1_000; i++) {
            poll("greedy");
        }

        assertThat(poll("greedy")).singleElement().asString().contains("User:greedy");
        assertThat(poll("second")).isEmpty();
    }

    @Test
    void anImportIsDelayedAndRefusedByTheProduceQuota() {
        broker.limit("restorer", 10_000);
        ImportRequest request = ImportRequest.newBuilder()
                .setTopicId(WireIds.toWire(SteppedBroker.TOPIC_ID))
                .setExpectedEndOffset(0)
                .setBatches(SteppedBroker.write(0, Compression.NONE, 1, 100_000).getBatch())
                .build();
        List<ImportResponse> responses = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            new ImportRequests(broker.path()).importBatches(connect("restorer"), request, responses::add);
        }
        broker.run();
        assertThat(responses).isEmpty();

        broker.advance(ByteRateQuota.DELAY_MAX_MS);

        assertThat(responses).hasSize(2).anyMatch(response -> response.getErrorMessage()
                .contains("produce quota of User:restorer"));
    }
}
