// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.transaction;

import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.PollOperation.Seen;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A client library, bound to the workload's topic. Any call may fail with that library's exceptions. */
interface Library {
    String name();

    /** Fences the earlier producers of the id. */
    Writer writer(String transactionalId);

    /** Reads one partition as {@code read_committed}, without joining the group. */
    Reader reader(String group, int partition);

    /** A transactional producer. */
    interface Writer extends AutoCloseable {
        void begin();

        /** Completes with the offset. */
        CompletableFuture<Long> send(int partition, long value);

        void sendOffset(String group, int partition, long offset);

        /** Commits and returns the outcome that the library reports. After an unknown outcome, the writer must be replaced. */
        Outcome commit();

        void abort();

        @Override
        void close();
    }

    /** A consumer. */
    interface Reader extends AutoCloseable {
        /** The group's offset once none is pending; 0 if it has none. */
        long committed();

        void seek(long offset);

        long position();

        List<Seen> poll(Duration timeout);

        @Override
        void close();
    }
}
