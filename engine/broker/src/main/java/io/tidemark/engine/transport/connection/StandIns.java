// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import com.google.protobuf.Message;
import io.tidemark.engine.request.LentResponse;
import java.nio.ByteBuffer;
import java.util.List;

/** Sends fetch responses through gRPC without copying their lent batches. Thread-safe. */
public final class StandIns {
    private StandIns() {}

    /**
     * The message to send in place of a response, on a connection that {@link ConnectionGate} has admitted. The response must
     * stay held until gRPC has written the stand-in or the call has ended. On any other connection, the receiver gets a
     * malformed message.
     *
     * @param frame the encoded response with gRPC's length prefix, as for {@link LentBuffer#of}
     */
    public static Message of(LentResponse<? extends Message> response, List<ByteBuffer> frame) {
        return FrameReplacer.standIn(
                response.message(), connection -> LentBuffer.of(connection, frame, response), response::onEnd);
    }
}
