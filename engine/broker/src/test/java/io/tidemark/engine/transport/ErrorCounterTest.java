// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ByteRateQuota;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.runtime.SteppedBroker;
import io.tidemark.record.Compression;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceResponse;
import io.tidemark.v1.ProduceServiceGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ErrorCounterTest {
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    @Test
    void countsAFullBudgetButNotAnExceededQuota(@TempDir Path directory) throws IOException {
        try (var broker = new SteppedBroker(directory, new MemoryLimits(16 << 20, 16 << 20), Authorizer.ALLOW_ALL)) {
            broker.limit("limited", 1_000);
            writeUntilRefused(broker, "limited");
            assertThat(registry.find("tidemark.request.errors").counters()).isEmpty();

            broker.limit("generous", 1 << 30);
            writeUntilRefused(broker, "generous");
            assertThat(registry.find("tidemark.request.errors")
                            .tag("code", "OVERLOADED")
                            .counters())
                    .extracting(Counter::count)
                    .containsExactly(1.0);
        }
    }

    private void writeUntilRefused(SteppedBroker broker, String user) {
        RequestContext caller = new RequestContext(Principal.user(user), "test", user, "");
        RecordingCall client = new RecordingCall();
        new ErrorCounter(new EngineMetrics(registry)).interceptCall(client, new Metadata(), (call, headers) -> {
            for (int i = 0; i < 2; i++) {
                broker.writes()
                        .produce(
                                caller,
                                SteppedBroker.write(0, Compression.NONE, 1, 600_000),
                                () -> {},
                                call::sendMessage);
            }
            return new ServerCall.Listener<>() {};
        });
        broker.run();
        broker.advance(ByteRateQuota.DELAY_MAX_MS);
        assertThat(client.errors)
                .containsExactlyInAnyOrder(ErrorCode.ERROR_CODE_UNSPECIFIED, ErrorCode.ERROR_CODE_OVERLOADED);
    }

    private static final class RecordingCall extends ServerCall<ProduceRequest, ProduceResponse> {
        private final List<ErrorCode> errors = new ArrayList<>();

        @Override
        public void sendMessage(ProduceResponse response) {
            errors.add(response.getError());
        }

        @Override
        public MethodDescriptor<ProduceRequest, ProduceResponse> getMethodDescriptor() {
            return ProduceServiceGrpc.getProduceMethod();
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void close(Status status, Metadata trailers) {}

        @Override
        public boolean isCancelled() {
            return false;
        }
    }
}
