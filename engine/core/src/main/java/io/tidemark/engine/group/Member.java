// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A member as it describes itself.
 *
 * @param instanceId name that outlives restarts; empty for none
 * @param rack rack; empty for none
 * @param clientId the client's name, for people
 * @param topics names of the topics it reads
 * @param rebalanceTimeoutMs how long it may take to give partitions up, milliseconds
 * @param assignor assignor it asks for; empty for none
 * @param protocolType protocol of a client-side assignor; empty for none
 * @param protocolBytes bytes of a client-side assignor
 * @param kafka null for a native member
 */
public record Member(
        String instanceId,
        String rack,
        String clientId,
        SortedSet<String> topics,
        int rebalanceTimeoutMs,
        String assignor,
        String protocolType,
        ByteString protocolBytes,
        @Nullable KafkaMember kafka) {
    /** Copies the topics. */
    public Member {
        topics = Collections.unmodifiableSortedSet(new TreeSet<>(topics));
    }

    /** A native member. */
    public Member(
            String instanceId,
            String rack,
            String clientId,
            SortedSet<String> topics,
            int rebalanceTimeoutMs,
            String assignor,
            String protocolType,
            ByteString protocolBytes) {
        this(instanceId, rack, clientId, topics, rebalanceTimeoutMs, assignor, protocolType, protocolBytes, null);
    }

    /** Whether it is a Kafka consumer that still uses the classic protocol, in a group that is changing to KIP-848. */
    public boolean isClassic() {
        return kafka != null && !protocolBytes.isEmpty();
    }

    /** The latest JoinGroup request of a member that {@link #isClassic}. */
    ClassicMember asClassic() {
        return ClassicRecordCodec.member(protocolBytes);
    }

    boolean isStatic() {
        return !instanceId.isEmpty();
    }

    /** Whether the change from the other to this calls for a new assignment, whichever assignor the group uses. */
    boolean changesAssignment(Member before) {
        return !topics.equals(before.topics) || !rack.equals(before.rack);
    }
}
