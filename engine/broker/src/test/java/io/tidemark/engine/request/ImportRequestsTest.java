// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.runtime.SteppedBroker;
import io.tidemark.record.Compression;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ImportRequest;
import io.tidemark.v1.ImportResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ImportRequestsTest {
    @ParameterizedTest
    @EnumSource(Compression.class)
    void clippingABatchNeedsBudgetForTheCopy(Compression codec, @TempDir Path directory) throws IOException {
        try (SteppedBroker broker = new SteppedBroker(
                directory, new MemoryLimits(16 << 20, 16 << 20), (context, permission, name) -> true)) {
            ImportRequest.Builder request = ImportRequest.newBuilder()
                    .setTopicId(WireIds.toWire(SteppedBroker.TOPIC_ID))
                    .setBatches(SteppedBroker.write(0, codec, 60, 10_000).getBatch());
            MemoryPool.Lease others = broker.path().memory().produce().lease("others");
            assertThat(others.tryHold(1_300_000)).isTrue();
            ErrorCode whole = errorOf(broker, request.setExpectedEndOffset(0));
            ErrorCode clipped = errorOf(broker, request.setExpectedEndOffset(1));
            others.release();

            assertThat(clipped).isEqualTo(ErrorCode.ERROR_CODE_OVERLOADED).isNotEqualTo(whole);
            assertThat(errorOf(broker, request)).as("with a free budget").isEqualTo(whole);
        }
    }

    private static ErrorCode errorOf(SteppedBroker broker, ImportRequest.Builder request) {
        List<ImportResponse> responses = new ArrayList<>();
        new ImportRequests(broker.path()).importBatches(RequestContext.LOCAL, request.build(), responses::add);
        broker.run();
        return responses.get(0).getError();
    }
}
