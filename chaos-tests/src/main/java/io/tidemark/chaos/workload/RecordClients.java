// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.workload;

import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.Step;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The client library with which the workload's writers and readers reach its topic. */
interface RecordClients {
    static RecordClients of(WorkloadPlan plan) {
        return plan.kafkaBootstrap().isEmpty() ? new GrpcRecordClients(plan) : new KafkaRecordClients(plan);
    }

    /** Prepares the library without changing the topic. */
    default void warmUp() {}

    Writer writer();

    Reader reader();

    /** An idempotent producer with acks=all. */
    interface Writer extends AutoCloseable {
        /** Completes with the offset; -1 if the record was written at an unknown one. */
        CompletableFuture<Long> send(int partition, byte[] value);

        /** Maps the failure of a send to the outcome of its record. */
        Outcome outcomeOf(@Nullable Throwable failure);

        @Override
        void close();
    }

    /** A consumer outside any group. */
    interface Reader extends AutoCloseable {
        void assign(List<Integer> partitions, boolean fromBeginning);

        List<Step> poll(Duration timeout);

        @Override
        void close();
    }
}
