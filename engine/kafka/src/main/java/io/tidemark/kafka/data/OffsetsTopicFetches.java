// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import com.google.protobuf.ByteString;
import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.broker.config.ConfigKey;
import io.tidemark.engine.group.Groups;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.Responder;
import io.tidemark.engine.runtime.coordinator.GroupHost;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.wire.ReservedNames;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches that include {@code __consumer_offsets}, on a broker that serves it in Kafka's format. The engine authorizes and reads as
 * for any fetch, and a decoding thread translates the result. Thread-safe.
 */
final class OffsetsTopicFetches {
    private static final Logger LOG = LoggerFactory.getLogger(OffsetsTopicFetches.class);

    /** Clients repeat a fetch at once, which would be a busy loop while memory is short or a coordinator is loading. */
    private static final long PAUSE_MS = 100;

    /** Until its batch is built, a record is held as objects too, and this many times its size covers both. */
    private static final int HEAP_FACTOR = 4;

    private static final int LEASE_STEP_BYTES = 16 << 10;

    private final BrokerContext broker;
    private final DataPath path;
    private final FetchRequests fetches;
    private final boolean isEnabled;

    OffsetsTopicFetches(BrokerContext broker, FetchRequests fetches) {
        this.broker = broker;
        this.path = broker.dataPath();
        this.fetches = fetches;
        this.isEnabled = isEnabled(broker);
    }

    static boolean isEnabled(BrokerContext broker) {
        return Boolean.parseBoolean(broker.config().effective().get(ConfigKey.KAFKA_OFFSETS_FORMAT_ENABLE.name()));
    }

    /** Also if the topic does not exist yet, since it may when the engine reads. */
    boolean translates(FetchRequest request) {
        return isEnabled
                && request.getPartitionsList().stream()
                        .anyMatch(wanted -> wanted.getTopic().equals(ReservedNames.OFFSETS_TOPIC)
                                || mayBeOffsetsTopic(wanted.getTopicId()));
    }

    private boolean mayBeOffsetsTopic(ByteString topicId) {
        if (!Uuids.isId(topicId)) {
            return false;
        }
        TopicImage topic = path.image().get().topics().get(Uuids.of(topicId));
        return topic == null || topic.name().equals(ReservedNames.OFFSETS_TOPIC);
    }

    /** Calls one of the consumers once, unless the fetch is closed first. */
    FetchRequests.Fetch fetch(
            RequestContext caller, FetchRequest request, Consumer<FetchResponse> done, Consumer<Refusal> refused) {
        Call call = new Call(caller, request);
        FetchRequests.Fetch read = fetches.fetch(caller, request, new Responder<>() {
            @Override
            public void respond(FetchResponse stored) {
                Future<?> unused = call.translate(stored).whenComplete((translated, failure) -> {
                    if (failure == null) {
                        done.accept(translated);
                    } else {
                        refused.accept(new Refusal(
                                ErrorCode.ERROR_CODE_NOT_LEADER_OR_FOLLOWER,
                                "cannot translate " + ReservedNames.OFFSETS_TOPIC + ": " + failure.getMessage()));
                    }
                });
            }

            @Override
            public void fail(String reason, Refusal refusal) {
                refused.accept(refusal);
            }
        });
        return () -> {
            read.close();
            call.close();
        };
    }

    /** One response. Its steps run one after another, on different threads. */
    private final class Call {
        private final FetchRequest request;
        private final MemoryPool.Lease lease;

        /** By position in the request. */
        private final Map<Integer, OffsetsTranslation> reads = new HashMap<>();

        private final Map<Integer, CompletableFuture<Optional<Groups>>> groups = new HashMap<>();
        private long translatedBytes;
        private long heldBytes;
        private boolean isClosed;

        Call(RequestContext caller, FetchRequest request) {
            this.request = request;
            // Another owner than the read, which may have used up the connection's share.
            this.lease = path.memory()
                    .fetch()
                    .lease(caller.peer() + " offsets", path.authorizer().shareOf(caller));
        }

        CompletableFuture<FetchResponse> translate(FetchResponse stored) {
            if (stored.getPartitionsList().stream().noneMatch(this::needsTranslation)) {
                return CompletableFuture.completedFuture(stored);
            }
            return CompletableFuture.completedFuture(stored.toBuilder())
                    .thenComposeAsync(this::scan, path.decoding())
                    .thenComposeAsync(this::rewrite, path.decoding());
        }

        private boolean needsTranslation(FetchedPartition result) {
            return !result.getBatches().isEmpty() && mayBeOffsetsTopic(result.getTopicId());
        }

        private CompletableFuture<FetchResponse.Builder> scan(FetchResponse.Builder response) {
            TopicImage offsets = path.image().get().topic(ReservedNames.OFFSETS_TOPIC);
            for (int i = 0; offsets != null && i < response.getPartitionsCount(); i++) {
                FetchedPartition result = response.getPartitions(i);
                if (!result.getBatches().isEmpty() && result.getTopicId().equals(Uuids.toBytes(offsets.topicId()))) {
                    scan(i, new PartitionKey(offsets.topicId(), result.getPartition()), response);
                }
            }
            return CompletableFuture.allOf(groups.values().toArray(CompletableFuture[]::new))
                    .thenApply(all -> response);
        }

        private void scan(int position, PartitionKey key, FetchResponse.Builder response) {
            FetchedPartition.Builder result = response.getPartitionsBuilder(position);
            ByteString stored = result.getBatches();
            long fetchOffset = request.getPartitions(position).getFetchOffset();
            result.clearBatches();
            OffsetsTranslation read;
            try {
                read = new OffsetsTranslation(stored, fetchOffset);
            } catch (RuntimeException corrupt) {
                LOG.debug("Failed to decode {} from offset {}", key, fetchOffset, corrupt);
                result.setError(ErrorCode.ERROR_CODE_CORRUPT_BATCH);
                return;
            }
            reads.put(position, read);
            groups.put(
                    position,
                    read.groupsNeededThrough() == 0
                            ? CompletableFuture.completedFuture(Optional.empty())
                            : broker.groups().part(GroupHost.class).committed(key, read.groupsNeededThrough()));
        }

        private CompletableFuture<FetchResponse> rewrite(FetchResponse.Builder response) {
            ClusterImage image = path.image().get();
            long roomBytes = request.getMaxBytes()
                    - response.getPartitionsList().stream()
                            .mapToLong(result -> result.getBatches().size())
                            .sum();
            boolean hasBatches = false;
            for (int i = 0; i < response.getPartitionsCount(); i++) {
                OffsetsTranslation read = reads.get(i);
                if (read != null) {
                    long startBytes = translatedBytes;
                    long limitBytes = Math.min(
                            roomBytes, startBytes + request.getPartitions(i).getMaxBytes());
                    // As in Kafka, the first record of a response may exceed the limits.
                    boolean isFirst = !hasBatches;
                    var inputs = new OffsetsTranslation.Inputs(
                            id -> liveName(image, id),
                            Objects.requireNonNull(groups.get(i)).join().orElse(null),
                            bytes -> (translatedBytes + bytes <= limitBytes || (isFirst && translatedBytes == 0))
                                    && hold(bytes));
                    response.getPartitionsBuilder(i).setBatches(read.translate(inputs));
                }
                hasBatches |= !response.getPartitions(i).getBatches().isEmpty();
            }
            reads.clear();
            groups.clear();
            // Only the batches are left, in buffers of the reserved size.
            lease.shrinkTo(translatedBytes);
            return hasBatches
                    ? CompletableFuture.completedFuture(response.build())
                    : new CompletableFuture<FetchResponse>()
                            .completeOnTimeout(response.build(), PAUSE_MS, TimeUnit.MILLISECONDS);
        }

        private synchronized boolean hold(long bytes) {
            long neededBytes = HEAP_FACTOR * (translatedBytes + bytes);
            if (neededBytes > heldBytes) {
                if (isClosed || !lease.tryHold(neededBytes + LEASE_STEP_BYTES)) {
                    return false;
                }
                heldBytes = neededBytes + LEASE_STEP_BYTES;
            }
            translatedBytes += bytes;
            return true;
        }

        void close() {
            synchronized (this) {
                isClosed = true;
            }
            lease.release();
        }
    }

    private static @Nullable String liveName(ClusterImage image, UUID topicId) {
        TopicImage topic = image.topics().get(topicId);
        return topic == null || topic.isDeleted() ? null : topic.name();
    }
}
