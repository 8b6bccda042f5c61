// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tidemark.engine.log.memory.MemoryLogStore;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceServiceGrpc;
import io.tidemark.wire.ConnectionKind;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A listener with the default memory, which accepts requests of 80 MiB for the sake of restores. */
@Tag("full")
class LargeHeapRequestsTest extends ListenerFixture {
    LargeHeapRequestsTest(@TempDir Path directory) throws IOException {
        super(directory, new MemoryLimits(1 << 30, 512 << 20), new MemoryLogStore(System::currentTimeMillis, null));
    }

    /** Every network thread can inflate one at the same time, outside any budget. */
    @Test
    void aCompressedRequestDoesNotExpandToTheSizeOfTheLargestImport() {
        var gzip =
                ProduceServiceGrpc.newFutureStub(connect(ConnectionKind.CLIENT)).withCompression("gzip");
        ProduceRequest request = ProduceRequest.newBuilder()
                .setTopic("orders")
                .setBatch(ByteString.copyFrom(new byte[18 << 20]))
                .build();

        assertThatThrownBy(() -> result(gzip.produce(request)))
                .hasMessageContaining("INVALID_ARGUMENT: the request decompresses to more than");
    }
}
