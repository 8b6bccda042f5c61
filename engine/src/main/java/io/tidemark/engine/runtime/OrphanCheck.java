// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.transaction.Participants;
import io.tidemark.engine.transaction.Results;
import io.tidemark.v1.TransactionMarker;
import io.tidemark.v1.TransactionParticipant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Aborts the transactions in this broker's partitions and groups that no coordinator knows. Only lost state leaves one,
 * for example after an unclean election in the state topic. Transaction thread only.
 */
final class OrphanCheck {
    static final int PRODUCERS_MAX = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(OrphanCheck.class);

    private final CoordinatorThread thread;
    private final LocalParticipants participants;
    private final TransactionCaller caller;
    private final TransactionCounts counts;
    private final long intervalMs;
    private Set<TransactionMarker> seen = new HashSet<>();
    private long nextMs = Long.MIN_VALUE;

    OrphanCheck(
            CoordinatorThread thread,
            LocalParticipants participants,
            TransactionCaller caller,
            TransactionCounts counts,
            long intervalMs) {
        this.thread = thread;
        this.participants = participants;
        this.caller = caller;
        this.counts = counts;
        this.intervalMs = intervalMs;
    }

    void tick(long nowMs) {
        if (nowMs >= nextMs) {
            nextMs = nowMs + intervalMs;
            var unused = participants.open().thenAccept(open -> thread.execute(() -> check(open)));
        }
    }

    /** Takes the markers that would abort the open transactions. Those that the last check saw too are old enough. */
    private void check(List<TransactionMarker> open) {
        SortedMap<Long, List<TransactionMarker>> old = new TreeMap<>();
        for (TransactionMarker abort : open) {
            if (seen.contains(abort)) {
                old.computeIfAbsent(abort.getProducer().getProducerId(), any -> new ArrayList<>())
                        .add(abort);
            }
        }
        seen = new HashSet<>(open);
        List<Long> producers = List.copyOf(old.keySet());
        for (int from = 0; from < producers.size(); from += PRODUCERS_MAX) {
            List<Long> asked = producers.subList(from, Math.min(producers.size(), from + PRODUCERS_MAX));
            var unused = caller.lookUp(asked).thenAccept(result -> {
                if (Results.isOk(result)) {
                    Set<Long> unknown = new TreeSet<>(asked);
                    result.getTransactionsList()
                            .forEach(known -> unknown.remove(known.getProducer().getProducerId()));
                    abortIfStillOpen(unknown.stream()
                            .flatMap(id -> Objects.requireNonNull(old.get(id)).stream())
                            .toList());
                }
            });
        }
    }

    /** A transaction that has ended since the survey is unknown as well, and must not raise the alert. */
    private void abortIfStillOpen(List<TransactionMarker> unknown) {
        if (!unknown.isEmpty()) {
            var unused = participants.open().thenAccept(open -> unknown.stream()
                    .filter(new HashSet<>(open)::contains)
                    .forEach(this::abort));
        }
    }

    private void abort(TransactionMarker abort) {
        TransactionMarker marker =
                abort.toBuilder().setCommitTimeMs(thread.clock().wallMs()).build();
        participants.write(marker, result -> {
            if (Results.isOk(result)) {
                counts.onOrphanAborted();
                TransactionParticipant where = abort.getParticipant();
                LOG.warn(
                        "Aborted a transaction of producer {} in {} that no coordinator knows; {} has lost records",
                        abort.getProducer().getProducerId(),
                        where.hasGroupId() ? "group " + where.getGroupId() : Participants.partition(where),
                        TransactionTopic.NAME);
            }
        });
    }
}
