// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.transaction.Participants;
import io.tidemark.engine.transaction.Results;
import io.tidemark.v1.TransactionMarker;
import io.tidemark.v1.TransactionParticipant;
import io.tidemark.v1.TransactionResult;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Aborts the transactions in this broker's partitions and groups that no coordinator knows. Only lost state leaves one,
 * for example after an unclean election in the state topic. One check runs at a time, on the threads that answer it.
 */
final class OrphanCheck {
    static final int PRODUCERS_MAX = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(OrphanCheck.class);

    private final Clock clock;
    private final LocalParticipants participants;
    private final TransactionCaller caller;
    private final TransactionCounts counts;
    private final long intervalMs;
    private volatile boolean isChecking;
    private volatile Set<TransactionMarker> seen = new HashSet<>();
    private long nextMs = Long.MIN_VALUE;

    OrphanCheck(
            Clock clock,
            LocalParticipants participants,
            TransactionCaller caller,
            TransactionCounts counts,
            long intervalMs) {
        this.clock = clock;
        this.participants = participants;
        this.caller = caller;
        this.counts = counts;
        this.intervalMs = intervalMs;
    }

    void tick(long nowMs) {
        if (nowMs >= nextMs && !isChecking) {
            nextMs = nowMs + intervalMs;
            isChecking = true;
            var unused =
                    participants.open().thenCompose(this::check).whenComplete((done, failure) -> isChecking = false);
        }
    }

    /** Takes the markers that would abort the open transactions. Those that the last check saw too are old enough. */
    private CompletionStage<Void> check(List<TransactionMarker> open) {
        List<TransactionMarker> old = open.stream().filter(seen::contains).toList();
        seen = new HashSet<>(open);
        CompletionStage<Void> done = CompletableFuture.allOf();
        for (int from = 0; from < old.size(); from += PRODUCERS_MAX) {
            List<TransactionMarker> some = old.subList(from, Math.min(old.size(), from + PRODUCERS_MAX));
            done = done.thenCompose(earlier -> unknownOf(some)).thenCompose(this::abortIfStillOpen);
        }
        return done;
    }

    /** None unless every coordinator responds. */
    private CompletionStage<List<TransactionMarker>> unknownOf(List<TransactionMarker> old) {
        return caller.lookUp(
                        old.stream().map(OrphanCheck::producerOf).distinct().toList())
                .thenApply(result -> {
                    Set<Long> known = new HashSet<>();
                    result.getTransactionsList()
                            .forEach(each -> known.add(each.getProducer().getProducerId()));
                    return old.stream()
                            .filter(abort -> Results.isOk(result) && !known.contains(producerOf(abort)))
                            .toList();
                });
    }

    private static long producerOf(TransactionMarker marker) {
        return marker.getProducer().getProducerId();
    }

    /** A transaction that has ended since the survey is unknown as well, and must not raise the alert. */
    private CompletionStage<Void> abortIfStillOpen(List<TransactionMarker> unknown) {
        return unknown.isEmpty()
                ? CompletableFuture.allOf()
                : participants
                        .open()
                        .thenCompose(open -> CompletableFuture.allOf(unknown.stream()
                                .filter(new HashSet<>(open)::contains)
                                .map(this::abort)
                                .toArray(CompletableFuture<?>[]::new)));
    }

    private CompletableFuture<TransactionResult> abort(TransactionMarker abort) {
        CompletableFuture<TransactionResult> done = new CompletableFuture<>();
        participants.write(abort.toBuilder().setCommitTimeMs(clock.wallMs()).build(), result -> {
            if (Results.isOk(result)) {
                counts.onOrphanAborted();
                TransactionParticipant where = abort.getParticipant();
                LOG.warn(
                        "Aborted a transaction of producer {} in {} that no coordinator knows; {} has lost records",
                        producerOf(abort),
                        where.hasGroupId() ? "group " + where.getGroupId() : Participants.partition(where),
                        TransactionTopic.NAME);
            }
            done.complete(result);
        });
        return done;
    }
}
