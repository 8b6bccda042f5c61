// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.workload;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.RecordMetadata;
import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.Step;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Tidemark's own Java client. */
record GrpcRecordClients(WorkloadPlan plan) implements RecordClients {
    @Override
    public Writer writer() {
        return new GrpcWriter(plan.topic(), Producer.create(plan.config()));
    }

    @Override
    public Reader reader() {
        return new GrpcReader(plan, Consumer.create(plan.config()));
    }

    private record GrpcWriter(String topic, Producer producer) implements Writer {
        @Override
        public CompletableFuture<Long> send(int partition, byte[] value) {
            return producer.send(new ProducerRecord(
                            topic, OptionalInt.of(partition), OptionalLong.empty(), null, value, List.of()))
                    .thenApply(RecordMetadata::offset);
        }

        @Override
        public Outcome outcomeOf(@Nullable Throwable failure) {
            if (failure instanceof TidemarkException reported) {
                return switch (reported.outcome()) {
                    case NOT_WRITTEN -> Outcome.FAIL;
                    case UNKNOWN -> Outcome.INFO;
                    case WRITTEN -> Outcome.OK;
                };
            }
            throw new IllegalStateException("a write failed without a truthful outcome", failure);
        }

        @Override
        public void close() {
            producer.close();
        }
    }

    private record GrpcReader(WorkloadPlan plan, Consumer consumer) implements Reader {
        @Override
        public void assign(List<Integer> partitions, boolean fromBeginning) {
            consumer.assign(plan.named(partitions));
            if (fromBeginning) {
                consumer.seekToBeginning(plan.named(partitions));
            }
        }

        @Override
        public List<Step> poll(Duration timeout) {
            return PolledRecords.steps(consumer.poll(timeout));
        }

        @Override
        public void close() {
            consumer.close();
        }
    }
}
