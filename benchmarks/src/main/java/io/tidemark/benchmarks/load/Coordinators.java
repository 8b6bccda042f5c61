// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.RequestHeader;

/** Finds coordinators before their group exists, which Kafka's clients offer no call for. */
final class Coordinators {
    private static final short GROUP_VERSION = 4;
    private static final short SHARE_VERSION = 6;
    private static final int TIMEOUT_MS = 5_000;

    private Coordinators() {}

    /** The id of the node that coordinates a key, as {@code broker} reports it once there is one. */
    static int find(Node broker, FindCoordinatorRequest.CoordinatorType type, String key) throws InterruptedException {
        FindCoordinatorRequestData request =
                new FindCoordinatorRequestData().setKeyType(type.id()).setCoordinatorKeys(List.of(key));
        AtomicInteger nodeId = new AtomicInteger();
        Waiting.until("a coordinator of " + key, RunTimes.LIMIT, () -> {
            var found = ask(broker, request).coordinators().get(0);
            Errors.forCode(found.errorCode()).maybeThrow();
            nodeId.set(found.nodeId());
            return true;
        });
        return nodeId.get();
    }

    private static FindCoordinatorResponse ask(Node broker, FindCoordinatorRequestData data) throws IOException {
        short version =
                data.keyType() == FindCoordinatorRequest.CoordinatorType.SHARE.id() ? SHARE_VERSION : GROUP_VERSION;
        RequestHeader header = new RequestHeader(ApiKeys.FIND_COORDINATOR, version, "benchmark", 1);
        ByteBuffer request =
                new FindCoordinatorRequest.Builder(data).build(version).serializeWithHeader(header);
        try (Socket socket = new Socket(broker.host(), broker.port())) {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(Integer.BYTES + request.remaining())
                            .putInt(request.remaining())
                            .put(request)
                            .array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            return (FindCoordinatorResponse)
                    AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
        }
    }
}
