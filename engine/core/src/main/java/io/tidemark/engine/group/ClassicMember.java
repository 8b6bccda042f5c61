// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * A member of a classic group, as of its latest JoinGroup request.
 *
 * @param instanceId id that is stable across restarts; empty for none
 * @param clientId the client's name
 * @param clientHost the client's address
 * @param sessionTimeoutMs time allowed between heartbeats
 * @param rebalanceTimeoutMs time allowed for rejoining
 * @param protocols supported protocols in order of preference
 */
public record ClassicMember(
        String instanceId,
        String clientId,
        String clientHost,
        int sessionTimeoutMs,
        int rebalanceTimeoutMs,
        List<Protocol> protocols) {
    /** An assignment strategy and the opaque input that the group leader needs for it. */
    public record Protocol(String name, ByteString metadata) {}

    /** Copies the protocols. */
    public ClassicMember {
        protocols = List.copyOf(protocols);
    }

    /** The metadata for a protocol; empty if the member does not support it. */
    public ByteString metadata(String protocolName) {
        return protocols.stream()
                .filter(protocol -> protocol.name.equals(protocolName))
                .map(Protocol::metadata)
                .findFirst()
                .orElse(ByteString.EMPTY);
    }

    List<String> protocolNames() {
        return protocols.stream().map(Protocol::name).toList();
    }

    boolean isStatic() {
        return !instanceId.isEmpty();
    }
}
