// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.verify;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.ObjIntConsumer;

/** Reads partitions from offset 0 into a {@link DeliveryProof}. Not thread-safe. The caller closes the consumer. */
public final class ProofReader {
    private static final Duration POLL = Duration.ofMillis(50);

    private final Consumer consumer;
    private final List<TopicPartition> partitions;
    private final DeliveryProof proof;
    private final ObjIntConsumer<ConsumerRecord> listener;

    /** Assigns the partitions to the consumer. */
    public ProofReader(Consumer consumer, List<TopicPartition> partitions, DeliveryProof proof) {
        this(consumer, partitions, proof, (record, number) -> {});
    }

    /** {@code listener} receives each record with the result of {@link DeliveryProof#read(ConsumerRecord)}. */
    public ProofReader(
            Consumer consumer,
            List<TopicPartition> partitions,
            DeliveryProof proof,
            ObjIntConsumer<ConsumerRecord> listener) {
        this.consumer = consumer;
        this.partitions = List.copyOf(partitions);
        this.proof = proof;
        this.listener = listener;
        consumer.assign(partitions);
        partitions.forEach(partition -> consumer.seek(partition, 0));
    }

    /** Reads the records that are available, and waits briefly if there are none. */
    public void poll() {
        for (ConsumerRecord record : consumer.poll(POLL)) {
            listener.accept(record, proof.read(record));
        }
    }

    /** Reads to the current end offsets, and returns the verdict. Fails if that takes longer than {@code limit}. */
    public DeliveryProof.Verdict readToEnd(Duration limit) {
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw CommandException.failed("topic " + partitions.get(0).topic()
                        + " could not be read to its end; run 'tidemark cluster health'");
            }
            poll();
        }
        return proof.verdict();
    }
}
