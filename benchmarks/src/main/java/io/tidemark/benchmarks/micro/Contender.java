// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.micro;

import java.io.IOException;

/**
 * One implementation of an operation, measured against others.
 *
 * @param name for people
 * @param once does it once
 * @param checks whether it computes the checksum of the batch on its way
 * @param before done untimed before each turn
 * @param limit how often it can be done in one turn
 */
record Contender(String name, Task once, boolean checks, Task before, long limit) {
    /** Something that is measured. */
    @FunctionalInterface
    interface Task {
        /** Performs the operation. */
        void run() throws IOException;
    }

    Contender(String name, Task once) {
        this(name, once, false, () -> {}, Long.MAX_VALUE);
    }

    /** The same, known to compute the batch's checksum. */
    Contender checking() {
        return new Contender(name, once, true, before, limit);
    }

    /** The same contender with an untimed preparation before each turn, and a limit on the operations in a turn. */
    Contender prepared(Task first, long operations) {
        return new Contender(name, once, checks, first, operations);
    }
}
