// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.util.BitSet;

/** The numbers of the records that have arrived, and how many arrived again. Thread-safe. */
final class Tally {
    private final BitSet seen = new BitSet();
    private int distinct;
    private int repeats;

    synchronized void add(int number) {
        if (seen.get(number)) {
            repeats++;
        } else {
            seen.set(number);
            distinct++;
        }
    }

    synchronized boolean contains(int number) {
        return seen.get(number);
    }

    synchronized int distinct() {
        return distinct;
    }

    synchronized int repeats() {
        return repeats;
    }

    /** Throws unless exactly the numbers below {@code count} have arrived, each once. */
    synchronized void requireEachOnce(String what, int count) {
        if (distinct != count || seen.length() != count || repeats > 0) {
            throw new IllegalStateException(what + ": expected " + count + " records once each, but got " + distinct
                    + " and " + repeats + " repeats; the first missing number is " + seen.nextClearBit(0));
        }
    }
}
