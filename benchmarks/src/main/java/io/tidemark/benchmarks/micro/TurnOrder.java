// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.micro;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * The order of the contenders in a round. It differs between rounds, so that a turn's side effects (dirty pages, freed
 * memory, cold caches) affect all others alike. It is the same in every run, so that runs are comparable.
 */
final class TurnOrder {
    private final int contenders;
    private final Random random;

    TurnOrder(int contenders, long seed) {
        this.contenders = contenders;
        this.random = new Random(seed);
    }

    /** Indexes of all contenders in the order of the next round. */
    List<Integer> next() {
        List<Integer> order = new ArrayList<>();
        for (int i = 0; i < contenders; i++) {
            order.add(i);
        }
        Collections.shuffle(order, random);
        return order;
    }
}
