// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.remote;

import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.DescribeQuorumResponse;
import io.tidemark.v1.QuorumVoter;
import java.util.List;

/** Voters to and from the wire. */
public final class QuorumMembers {

    private QuorumMembers() {}

    static QuorumVoter write(QuorumMember member) {
        return QuorumVoter.newBuilder()
                .setNodeId(member.nodeId())
                .setRaftAddress(member.address().raft().toString())
                .setAddress(member.address().grpc().toString())
                .setDirectoryId(Uuids.toBytes(member.directoryId()))
                .build();
    }

    /**
     * Decodes a voter.
     *
     * @throws IllegalArgumentException with a one-line message when the message makes no sense
     */
    public static QuorumMember read(QuorumVoter message) {
        if (!Uuids.isId(message.getDirectoryId())) {
            throw new IllegalArgumentException("voter " + message.getNodeId() + " has no directory id");
        }
        return new QuorumMember(
                new VoterAddress(
                        message.getNodeId(), endpoint(message.getRaftAddress()), endpoint(message.getAddress())),
                Uuids.of(message.getDirectoryId()));
    }

    /** The voters that a node names. */
    public static List<QuorumMember> readAll(DescribeQuorumResponse response) {
        return response.getVotersList().stream().map(QuorumMembers::read).toList();
    }

    private static Endpoint endpoint(String text) {
        int colon = text.lastIndexOf(':');
        if (colon < 1) {
            throw new IllegalArgumentException("\"" + text + "\" is not HOST:PORT");
        }
        return new Endpoint(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
    }
}
