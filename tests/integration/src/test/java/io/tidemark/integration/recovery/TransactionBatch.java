// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs transaction histories side by side on one pair of clusters. They share the event that ends each round. */
final class TransactionBatch {
    private final List<TransactionHistory> histories;
    private final Map<Long, String> violations = new ConcurrentSkipListMap<>();

    /** How the writes move to the other cluster. */
    enum Move {
        SWITCHOVER,
        FAILOVER,
        /** The source is killed first. */
        SOURCE_LOSS,
        /** Both are killed, and the target is started again without its source. */
        DOUBLE_LOSS
    }

    private TransactionBatch(List<TransactionHistory> histories) {
        this.histories = histories;
    }

    /** The moves of the batch with a seed. */
    static List<Move> schedule(long seed) {
        return new SplittableRandom(seed / Batch.SIZE)
                .ints(2, 0, Move.values().length)
                .mapToObj(index -> Move.values()[index])
                .toList();
    }

    /** Returns the reports of the histories that failed. */
    static List<String> run(List<Long> seeds, List<Move> moves, Path directory, Tally tally) {
        try (Cluster east = new Cluster(directory);
                Cluster west = new Cluster(directory)) {
            TransactionBatch batch = new TransactionBatch(seeds.stream()
                    .map(seed -> new TransactionHistory(seed, east, west, tally))
                    .toList());
            try {
                batch.inParallel(TransactionHistory::begin);
                for (int round = 0; round < moves.size(); round++) {
                    batch.play(moves.get(round), round % 2 == 0 ? east : west, round % 2 == 0 ? west : east);
                }
            } finally {
                batch.histories.forEach(TransactionHistory::close);
            }
            return Stream.of(batch.violations.values(), east.faults(), west.faults())
                    .flatMap(Collection::stream)
                    .toList();
        }
    }

    private void play(Move move, Cluster source, Cluster target) {
        inParallel(TransactionHistory::playUnderBackup);
        inParallel(TransactionHistory::playUntilDisaster);
        if (move == Move.SWITCHOVER) {

            inParallel(TransactionHistory::switchOver);
            return;
        }
        if (move != Move.FAILOVER) {
            source.kill();
        }
        if (move == Move.DOUBLE_LOSS) {
            target.kill();
            target.start();
        }
        inParallel(TransactionHistory::failOver);
        source.start();
        inParallel(TransactionHistory::failBack);
    }

    /** A history that has failed closes its producers, and does nothing more. */
    private void inParallel(Consumer<TransactionHistory> part) {
        histories.stream()
                .filter(history -> !violations.containsKey(history.seed()))
                .map(history -> CompletableFuture.runAsync(
                        () -> attempt(history, part), task -> new Thread(task, "history").start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void attempt(TransactionHistory history, Consumer<TransactionHistory> part) {
        try {
            part.accept(history);
        } catch (AssertionError | RuntimeException e) {
            violations.put(
                    history.seed(),
                    "seed " + history.seed() + ": " + e + "\n"
                            + Stream.of(e.getStackTrace())
                                    .filter(frame -> frame.getClassName().startsWith("io.tidemark"))
                                    .limit(6)
                                    .toList());
            history.close();
        }
    }
}
