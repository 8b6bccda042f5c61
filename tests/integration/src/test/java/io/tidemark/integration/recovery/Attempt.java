// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

/** One transaction of a {@link Teller}. It reads one input record, and writes records whose values are {@code ID/PART}. */
final class Attempt {
    final String id;
    final String group;
    final long input;
    int parts;

    /** The commit time lies between these. */
    long commitSentMs = Long.MAX_VALUE;

    long committedMs = Long.MAX_VALUE;

    /** Whether a failover has dropped it. */
    boolean lost;

    Attempt(String id, String group, long input) {
        this.id = id;
        this.group = group;
        this.input = input;
    }

    static String idOf(String value) {
        return value.substring(0, value.indexOf('/'));
    }

    @Override
    public String toString() {
        return id + " of input " + input + " with " + parts + " parts, committed at " + committedMs;
    }
}
