// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.replication.ProducerStates.Snapshot;
import io.tidemark.engine.runtime.HostInput;
import io.tidemark.engine.runtime.PartitionHost;
import io.tidemark.engine.runtime.Rejection;
import io.tidemark.engine.runtime.Reply;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.ErrorCode;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Lists the idempotent producers that this broker's replicas know, whether they lead or follow. Thread-safe. */
public final class ProducerRequests {
    /** An estimate of the heap that one producer takes here, in a listener's response and encoded. */
    private static final int PRODUCER_BYTES = 140;

    private final DataPath path;
    private final TopicAccess topics;

    /** Holds no state of its own. */
    public ProducerRequests(DataPath path) {
        this.path = path;
        this.topics = path.topics();
    }

    /**
     * A producer that has not expired.
     *
     * @param lastTimestampMs largest record timestamp of its last batch; -1 if there is none or it is unknown
     * @param transactionStartOffset first offset of its open transaction; -1 if it has none
     * @param hasMarker whether one of its transactions has ended in the partition
     */
    public record ActiveProducer(
            long producerId,
            short producerEpoch,
            int lastSequence,
            long lastTimestampMs,
            long transactionStartOffset,
            boolean hasMarker) {}

    /** The producers of one partition, in order of their last writes; none if there is a refusal. */
    public record Listing(@Nullable Refusal refusal, List<ActiveProducer> producers) {}

    /**
     * Responds with one listing for each partition, in their order.
     *
     * @param atEnd takes the action that returns the listings' memory, to run it once the response is sent or abandoned
     */
    public void describe(
            RequestContext context,
            List<PartitionRef> partitions,
            Consumer<Runnable> atEnd,
            Responder<List<Listing>> out) {
        MemoryPool.Lease lease = path.lease(path.memory().open(), context);
        int requestBytes = partitions.stream()
                .mapToInt(partition -> partition.topic().length())
                .sum();
        Refusal refusal = path.admit(lease, partitions.size(), requestBytes);
        if (refusal != null) {
            out.fail(refusal);
            return;
        }
        GatheredAnswers<Listing> answers = new GatheredAnswers<>(partitions.size(), all -> {
            atEnd.accept(lease::release);
            out.respond(all);
        });
        for (int i = 0; i < partitions.size(); i++) {
            int index = i;
            Part part = new Part(lease, listing -> answers.put(index, listing));
            TopicAccess.Resolved target = topics.resolve(context, Permission.TOPIC_READ, partitions.get(i));
            PartitionKey key = target.key();
            if (key == null) {
                part.refuse(new Refusal(target.error(), target.message()));
            } else if (!path.directory().shardFor(key).submit(key, part, part)) {
                part.refuse(path.overloaded(DataPath.SHARD_FULL));
            }
        }
        answers.allAsked();
    }

    /** Shards grow a request's lease concurrently. The pool alone would let an only lease grow without a limit. */
    private synchronized boolean grow(MemoryPool.Lease lease, int producers) {
        long bytes = lease.bytes() + (long) producers * PRODUCER_BYTES;
        return bytes <= path.memory().open().capacityBytes() && lease.tryHold(bytes);
    }

    private static ActiveProducer active(Snapshot producer) {
        int count = producer.batches().size();
        int lastSequence = count == 0 ? -1 : producer.batches().get(count - 1).lastSequence();
        return new ActiveProducer(
                producer.producerId(),
                producer.producerEpoch(),
                lastSequence,
                producer.lastTimestampMs(),
                producer.transaction().openOffset(),
                producer.transaction().markerNumber() >= 0);
    }

    private final class Part implements Reply, HostInput {
        private final MemoryPool.Lease lease;
        private final Consumer<Listing> done;

        Part(MemoryPool.Lease lease, Consumer<Listing> done) {
            this.lease = lease;
            this.done = done;
        }

        @Override
        public void apply(PartitionHost host, long nowMs) {
            if (host.offlineReason() != null) {
                refuse(new Refusal(ErrorCode.ERROR_CODE_LOG_OFFLINE, "this broker's replica is offline"));
            } else if (grow(lease, host.replica().producerCount())) {
                done.accept(new Listing(
                        null,
                        host.replica()
                                .producerStream()
                                .map(ProducerRequests::active)
                                .toList()));
            } else {
                refuse(path.overloaded("the node has no memory to list these producers; request fewer partitions"));
            }
        }

        @Override
        public void rejected(Rejection rejection) {
            ErrorCode error = ErrorCodes.of(rejection.error());
            refuse(new Refusal(error, ErrorCodes.describe(error, false)));
        }

        void refuse(Refusal refusal) {
            done.accept(new Listing(refusal, List.of()));
        }
    }
}
