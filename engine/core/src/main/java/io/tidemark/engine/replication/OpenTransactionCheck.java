// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Compares a follower's open transactions with the leader's after an unclean election. The leader may have compacted or
 * trimmed a transaction's records and then lost its marker, so that no marker would ever end it here.
 *
 * <p>While the check is required, fetches only request the leader's producer state. The leader does not count them, so
 * the follower cannot join the ISR with records that it is about to drop.
 */
final class OpenTransactionCheck {
    private final int brokerId;
    private final ReplicaLog log;
    private boolean isRequired;

    OpenTransactionCheck(int brokerId, ReplicaLog log) {
        this.brokerId = brokerId;
        this.log = log;
    }

    /** Must precede the first fetch from a new log end. */
    void requireIfNeeded(PartitionAssignment assignment, boolean afterUncleanElection) {
        isRequired = afterUncleanElection
                && mayDropLog(assignment)
                && !log.transactions().open().isEmpty();
    }

    /** The markers of the transactions that a truncation may reopen, if the new leader can end those differently. */
    List<MarkerRuns.Run> lostMarkers(long cut, PartitionAssignment assignment, boolean afterUncleanElection) {
        return afterUncleanElection && mayDropLog(assignment)
                ? log.transactions().markers().all().spanning(cut)
                : List.of();
    }

    /** A replica that may be elected keeps its log. */
    boolean mayDropLog(PartitionAssignment assignment) {
        return log.lastEpoch().orElse(-1) < assignment.lastUncleanLeaderEpoch()
                && !assignment.isr().contains(brokerId)
                && !assignment.elr().contains(brokerId);
    }

    boolean isRequired() {
        return isRequired;
    }

    /** Whether the response has the producer state at this log's end. One at the leader's log start resets the log. */
    boolean isAnsweredBy(FetchReply reply) {
        return isRequired
                && reply.logStartOffset() < log.logEndOffset()
                && new FetchReply.Diverging(FetchReply.Diverging.UNKNOWN, log.logEndOffset()).equals(reply.diverging());
    }

    /** Whether the leader has the same transactions open. */
    boolean agreesWith(List<ProducerStates.Snapshot> producers) {
        Map<Long, Long> openAtLeader = producers.stream()
                .filter(producer -> producer.transaction().isOpen())
                .collect(Collectors.toMap(ProducerStates.Snapshot::producerId, producer -> producer.transaction()
                        .openOffset()));
        return log.transactions().open().stream()
                .allMatch(each -> openAtLeader.getOrDefault(each.producerId(), -1L) == each.firstOffset());
    }

    /** Returns {@link #agreesWith}. If the leader does not, it truncates the log to fetch the transactions again. */
    boolean compare(List<ProducerStates.Snapshot> producers, PartitionAssignment assignment, Effects out) {
        isRequired = false;
        if (agreesWith(producers)) {
            return true;
        }
        // A truncation can reopen other transactions whose records are compacted.
        // An empty log has no epoch to compare with the leader's, so it must not keep its start offset.
        long first = log.transactions().open().get(0).firstOffset();
        long cut = assignment.isCompacted() || first <= log.logStartOffset() ? 0 : first;
        out.emit(new Effect.Announce("copies the log again from offset " + cut + ": the leader of epoch "
                + assignment.leaderEpoch() + " does not know a transaction that is open here"));
        if (cut == 0) {
            log.restart(0, null, out);
        } else {
            log.truncate(new Effect.TruncateLog(cut, assignment.leaderEpoch()), true, out);
        }
        return false;
    }
}
