// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.transaction.Participants;
import io.tidemark.engine.transaction.Results;
import io.tidemark.v1.TransactionInfo;
import io.tidemark.v1.TransactionMarker;
import io.tidemark.v1.TransactionParticipant;
import io.tidemark.v1.TransactionResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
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
    private final Calls calls;
    private final Runnable onAborted;
    private final long intervalMs;
    /** For each old transaction, the start times of the coordinator's transactions that it can be. */
    private final Map<TransactionMarker, Set<Long>> possibleStarts = new HashMap<>();

    private volatile boolean isChecking;
    private volatile Set<TransactionMarker> seen = new HashSet<>();
    private long nextMs = Long.MIN_VALUE;

    /** {@link LocalParticipants#open}, {@code TransactionCaller.lookUp} and {@link LocalParticipants#write}. */
    record Calls(
            Supplier<CompletionStage<List<TransactionMarker>>> open,
            Function<List<Long>, CompletionStage<TransactionResult>> lookUp,
            BiConsumer<TransactionMarker, Consumer<TransactionResult>> write) {}

    OrphanCheck(Clock clock, Calls calls, Runnable onAborted, long intervalMs) {
        this.clock = clock;
        this.calls = calls;
        this.onAborted = onAborted;
        this.intervalMs = intervalMs;
    }

    void tick(long nowMs) {
        if (nowMs >= nextMs && !isChecking) {
            nextMs = nowMs + intervalMs;
            isChecking = true;
            var unused = calls.open.get().thenCompose(this::check).whenComplete((done, failure) -> isChecking = false);
        }
    }

    long nextTickMs() {
        return nextMs;
    }

    /** Takes the markers that would abort the open transactions. Those that the last check saw too are old enough. */
    private CompletionStage<Void> check(List<TransactionMarker> open) {
        List<TransactionMarker> old = open.stream().filter(seen::contains).toList();
        seen = new HashSet<>(open);
        possibleStarts.keySet().retainAll(seen);
        CompletionStage<Void> done = CompletableFuture.allOf();
        for (int from = 0; from < old.size(); from += PRODUCERS_MAX) {
            List<TransactionMarker> some = old.subList(from, Math.min(old.size(), from + PRODUCERS_MAX));
            done = done.thenCompose(earlier -> unknownOf(some)).thenCompose(this::abortIfStillOpen);
        }
        return done;
    }

    /** None unless every coordinator responds. */
    private CompletionStage<List<TransactionMarker>> unknownOf(List<TransactionMarker> old) {
        return calls.lookUp
                .apply(old.stream().map(OrphanCheck::producerOf).distinct().toList())
                .thenApply(result -> Results.isOk(result) ? unknownOf(old, result.getTransactionsList()) : List.of());
    }

    /** A busy producer always has some transaction. The one that is open here would be the same in every lookup. */
    private List<TransactionMarker> unknownOf(List<TransactionMarker> old, List<TransactionInfo> known) {
        Map<Long, Set<Long>> starts = new HashMap<>();
        known.forEach(each -> starts.computeIfAbsent(each.getProducer().getProducerId(), id -> new HashSet<>())
                .add(each.getStartTimeMs()));
        List<TransactionMarker> unknown = new ArrayList<>();
        for (TransactionMarker abort : old) {
            Set<Long> now = starts.getOrDefault(producerOf(abort), Set.of());
            Set<Long> possible = possibleStarts.computeIfAbsent(abort, first -> new HashSet<>(now));
            possible.retainAll(now);
            if (possible.isEmpty()) {
                unknown.add(abort);
            }
        }
        return unknown;
    }

    private static long producerOf(TransactionMarker marker) {
        return marker.getProducer().getProducerId();
    }

    /** A transaction that has ended since the survey is unknown as well, and must not raise the alert. */
    private CompletionStage<Void> abortIfStillOpen(List<TransactionMarker> unknown) {
        return unknown.isEmpty()
                ? CompletableFuture.allOf()
                : calls.open
                        .get()
                        .thenCompose(open -> CompletableFuture.allOf(unknown.stream()
                                .filter(new HashSet<>(open)::contains)
                                .map(this::abort)
                                .toArray(CompletableFuture<?>[]::new)));
    }

    private CompletableFuture<TransactionResult> abort(TransactionMarker abort) {
        CompletableFuture<TransactionResult> done = new CompletableFuture<>();
        calls.write.accept(abort.toBuilder().setCommitTimeMs(clock.wallMs()).build(), result -> {
            if (Results.isOk(result)) {
                onAborted.run();
                TransactionParticipant where = abort.getParticipant();
                LOG.warn(
                        "Aborted a transaction of producer {} in {} that no coordinator knows; its marker or records of {} were lost",
                        producerOf(abort),
                        where.hasGroupId() ? "group " + where.getGroupId() : Participants.partition(where),
                        TransactionTopic.NAME);
            }
            done.complete(result);
        });
        return done;
    }
}
