// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The choices of one step. They depend only on its seed, so a sequence can lose other steps and still repeat this one. */
final class Dice {
    private static final int ODD_ONE_IN = 30;

    private final long seed;
    private final SplittableRandom random;

    Dice(long seed) {
        this.seed = seed;
        random = new SplittableRandom(seed);
    }

    int seed() {
        return (int) seed;
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    boolean oneIn(int count) {
        return below(count) == 0;
    }

    boolean isOdd() {
        return oneIn(ODD_ONE_IN);
    }

    @SafeVarargs
    final <T> T any(T... values) {
        return values[below(values.length)];
    }

    <T> T anyOf(List<T> values) {
        return values.get(below(values.size()));
    }

    /** The usual value, or occasionally one of the odd ones. */
    @SafeVarargs
    final <T> T mostly(T usual, T... odd) {
        return isOdd() ? odd[below(odd.length)] : usual;
    }

    /** One or two of the values, and occasionally none. */
    <T> List<T> few(Supplier<T> values) {
        return Stream.generate(values).limit(mostly(1 + below(2), 0)).distinct().toList();
    }

    /** Text, or occasionally null. */
    @Nullable
    String orNull(String text) {
        return oneIn(8) ? null : text;
    }
}
