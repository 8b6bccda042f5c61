// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.PartitionKey;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** A group coordinator's response. */
public sealed interface GroupReply {
    /** The request as a whole was not carried out. */
    record Failed(GroupError error, String message) implements GroupReply {}

    /** What the member is to do. */
    record Assigned(int memberEpoch, long version, SortedSet<PartitionKey> assigned) implements GroupReply {}

    /** Done. */
    record Done() implements GroupReply {}

    /** Done for the partitions that have no error. */
    record PerPartition(SortedMap<PartitionKey, GroupError> errors) implements GroupReply {}

    /** Groups as they are committed. */
    record Described(List<Group> groups) implements GroupReply {}

    /** Done for the members that have no error, in request order. */
    record PerMember(List<GroupError> errors) implements GroupReply {}

    /** The classic member must join again with this id. */
    record MemberIdRequired(String memberId) implements GroupReply {}

    /** A generation of a classic group. Only the leader receives the members. */
    record Joined(
            String memberId,
            int generation,
            String protocolType,
            String protocolName,
            String leaderId,
            boolean skipAssignment,
            SortedMap<String, ClassicMember> members)
            implements GroupReply {}

    /** A classic member's assignment. */
    record Synced(String protocolType, String protocolName, ByteString assignment) implements GroupReply {}

    /** A KIP-848 member's epoch, and its assignment unless it already has that. */
    record Reconciled(int memberEpoch, @Nullable SortedSet<PartitionKey> assignment) implements GroupReply {}
}
