// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.remote.QuorumMember;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/**
 * Derives the Raft ids: the group's from the cluster id, and a voter's from its node id and directory id. Nodes of
 * other clusters and reformatted disks are therefore not members. Each recovery starts a generation with its own group
 * id, so Ratis rejects every request between old and new voters.
 */
final class QuorumIdentity {
    private final String clusterId;
    private final long generation;

    QuorumIdentity(String clusterId, long generation) {
        this.generation = generation;
        this.clusterId = clusterId;
    }

    RaftGroupId groupId() {
        String name = clusterId + "/metadata" + (generation == 0 ? "" : "/" + generation);
        return RaftGroupId.valueOf(UUID.nameUUIDFromBytes(name.getBytes(UTF_8)));
    }

    /** The group with these voters; without any for a node that waits to be added. */
    RaftGroup group(List<QuorumMember> voters) {
        return RaftGroup.valueOf(
                groupId(), voters.stream().map(QuorumIdentity::peer).toList());
    }

    static RaftPeerId peerId(QuorumMember member) {
        return peerId(member.nodeId(), member.directoryId());
    }

    static RaftPeer peer(QuorumMember member) {
        return RaftPeer.newBuilder()
                .setId(peerId(member))
                .setAddress(member.address().raft().toString())
                // Ratis replicates this field, so it carries the address of the node's own gRPC listener.
                .setClientAddress(member.address().grpc().toString())
                .build();
    }

    static QuorumMember member(RaftPeer peer) {
        String name = peer.getId().toString();
        return new QuorumMember(
                new VoterAddress(nodeId(peer.getId()), endpoint(peer.getAddress()), endpoint(peer.getClientAddress())),
                UUID.fromString(name.substring(name.indexOf('-') + 1)));
    }

    private static Endpoint endpoint(String text) {
        int colon = text.lastIndexOf(':');
        return new Endpoint(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
    }

    static RaftPeerId peerId(int nodeId, UUID directoryId) {
        return RaftPeerId.valueOf(nodeId + "-" + directoryId);
    }

    /** Node id in a peer's name; -1 for none. */
    static int nodeId(@Nullable RaftPeerId peer) {
        if (peer == null) {
            return -1;
        }
        String name = peer.toString();
        int dash = name.indexOf('-');
        return dash < 1 ? -1 : Integer.parseInt(name.substring(0, dash));
    }

    /** The group's Raft storage. */
    Path groupDirectory(Path quorumDirectory) {
        return quorumDirectory.resolve(groupId().getUuid().toString());
    }

    /** The file with this voter's term and vote; it exists once the voter is bootstrapped. */
    Path raftMeta(Path quorumDirectory) {
        return groupDirectory(quorumDirectory).resolve("current").resolve("raft-meta");
    }
}
