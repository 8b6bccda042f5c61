// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.commit;

import io.tidemark.engine.group.ClassicMember;
import io.tidemark.engine.group.Group;
import io.tidemark.engine.group.Member;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.runtime.read.ReaderIds;
import io.tidemark.metadata.image.BrokerListeners;
import io.tidemark.metadata.image.PartitionKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The sender of a commit. In a transaction that is a producer, whose client id is not its consumer's.
 *
 * @param memberId empty if the commit names no member
 */
public record CommitSender(RequestContext context, String groupId, String memberId, boolean isInTransaction) {

    /** Whether the commit cannot be an operator's reset. */
    boolean isApplication() {
        return isInTransaction || !memberId.isEmpty();
    }

    /**
     * The readers whose fetches count as this sender's. An id that other applications are likely to share counts only if the sender is
     * known to take its positions from this cluster. The host is ignored once the group has passed the fork, because address
     * translation can show each broker another one.
     */
    List<Long> readers(ReaderIds ids, @Nullable Group group, boolean hasPassed, boolean hasReadOffsets) {
        boolean isOnHost = !hasPassed;
        boolean takesSharedIds = hasPassed || hasReadOffsets;
        String clientId = isInTransaction ? clientIdOfMember(group) : context.clientId();
        if (isInTransaction && clientId.isEmpty()) {
            return takesSharedIds
                    ? List.of(ids.ofGroup(groupId, isOnHost), ids.ofGroup("", isOnHost))
                    : List.of(ids.ofGroup(groupId, isOnHost));
        }
        // A gRPC client without an id goes by the name of its library.
        return takesSharedIds || context.listener().equals(BrokerListeners.KAFKA)
                ? List.of(ids.ofClient(clientId, isOnHost))
                : List.of();
    }

    /** Empty if it is unknown. A native member states its id itself, so it may differ from that of its fetches. */
    private String clientIdOfMember(@Nullable Group group) {
        if (group == null) {
            return "";
        }
        Member member = group.members().get(memberId);
        ClassicMember classic = group.classic().members().get(memberId);
        if (member != null && member.kafka() != null) {
            return member.clientId();
        }
        return classic == null ? "" : classic.clientId();
    }

    /** Whether a refusal makes the sender read the same records again, so that it cannot advance. */
    boolean goesBack(boolean hasReadOffsets) {
        return isInTransaction && (hasReadOffsets || !memberId.isEmpty());
    }

    /** Stands for this sender while no fetch supports it. A refused transaction can cost its consumer the member id. */
    long waitingId(ReaderIds ids) {
        return isInTransaction ? ReaderIds.mix(ids.ofClient(context.clientId(), true), groupId) : id(ids);
    }

    /** Stands for this sender in one partition. */
    long id(ReaderIds ids) {
        return ReaderIds.mix(ReaderIds.mix(ids.ofClient(context.clientId(), true), groupId), memberId);
    }

    ReaderIds ids(PartitionKey key, int forkEpoch) {
        return new ReaderIds(context.principal().toString(), context.host(), context.clientId(), key, forkEpoch);
    }
}
