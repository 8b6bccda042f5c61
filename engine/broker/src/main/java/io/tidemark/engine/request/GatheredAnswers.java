// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;

/** Collects per-partition responses in request order and passes them on when the last arrives. Thread-safe. */
final class GatheredAnswers<T> {
    private final AtomicReferenceArray<T> answers;
    private final AtomicInteger missing;
    private final Consumer<List<T>> complete;

    /** @param complete called once, on the thread of the last answer */
    GatheredAnswers(int count, Consumer<List<T>> complete) {
        this.answers = new AtomicReferenceArray<>(count);
        // One extra count for the dispatch itself, so that a request without partitions also completes.
        this.missing = new AtomicInteger(count + 1);
        this.complete = complete;
    }

    /** The answer of one partition; once for each. */
    void put(int index, T answer) {
        answers.set(index, answer);
        countDown();
    }

    /** Everybody was asked. */
    void allAsked() {
        countDown();
    }

    private void countDown() {
        if (missing.decrementAndGet() > 0) {
            return;
        }
        List<T> all = new ArrayList<>(answers.length());
        for (int i = 0; i < answers.length(); i++) {
            all.add(answers.get(i));
        }
        complete.accept(all);
    }
}
