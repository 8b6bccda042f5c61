// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.soak;

import java.time.Duration;
import java.util.List;
import java.util.function.IntSupplier;

/** Applications of one client library that connect, do one thing under a new id and leave. Each method throws if it fails. */
interface Visitor {
    Duration POLL = Duration.ofMillis(200);
    Duration LIMIT = Duration.ofSeconds(20);

    /** Writes to both partitions of each topic, as a new idempotent producer. */
    void produce(List<String> topics);

    /** Aborts one transaction, and commits one with an offset of the group {@code id}. It may leave a third open. */
    void transact(String id, List<String> topics, boolean abandons);

    /** Joins a consumer group, reads a record and commits. */
    void consume(String group, String topic, boolean isClassic);

    /** Joins a share group, and accepts a record. */
    void share(String group, String topic);

    /** Polls until a poll returns records. */
    static void awaitRecords(IntSupplier poll) {
        long deadlineNanos = System.nanoTime() + LIMIT.toNanos();
        while (poll.getAsInt() == 0) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IllegalStateException("no record within " + LIMIT.toSeconds() + " s");
            }
        }
    }
}
