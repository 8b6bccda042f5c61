// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

import io.tidemark.client.Header;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientKeys;
import io.tidemark.client.metadata.ClusterMetadata;
import io.tidemark.client.metadata.ClusterView;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.metadata.ThreadInbox;
import io.tidemark.client.metadata.TopicView;
import io.tidemark.client.producer.PartitionLane.LaneContext;
import io.tidemark.client.producer.PartitionQueue.Appended;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordHeader;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ProducerEpoch;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** {@link Producer} over the wire: places and queues records; {@link Sender} does the rest. */
final class GrpcProducer implements Producer, IdentifiedProducer {
    private final ClientConfig config;
    private final Connections connections;
    private final ClusterMetadata metadata;
    private final Partitioner partitioner;
    private final BufferMemory memory;
    private final BatchArrays arrays;
    private final IncompleteBatches incomplete = new IncompleteBatches();
    private final ProducerMetrics metrics = new ProducerMetrics();
    private final ThreadInbox inbox = new ThreadInbox();
    private final Sender sender;
    private final Thread senderThread;
    private final ConcurrentMap<TopicPartition, PartitionQueue> queues = new ConcurrentHashMap<>();
    private final AtomicLong batchIds = new AtomicLong();
    private final int maxBlockMs;
    private final int batchSizeBytes;
    private final int bufferMemoryBytes;
    private final int maxRequestBytes;
    private volatile boolean isClosed;

    GrpcProducer(ClientConfig config) {
        this.config = config;
        this.maxBlockMs = config.get(ClientKeys.MAX_BLOCK_MS);
        this.batchSizeBytes = config.get(ClientKeys.BATCH_SIZE);
        this.maxRequestBytes = config.get(ClientKeys.MAX_REQUEST_SIZE);
        this.connections = Connections.of(config);
        this.metadata = ClusterMetadata.following(config, connections);
        this.partitioner = new Partitioner(batchSizeBytes);
        this.bufferMemoryBytes = config.get(ClientKeys.BUFFER_MEMORY);
        this.memory = new BufferMemory(bufferMemoryBytes, inbox::wake);
        this.arrays = new BatchArrays(
                config.get(ClientKeys.COMPRESSION_TYPE), Math.min(batchSizeBytes, maxRequestBytes), bufferMemoryBytes);
        this.sender = new Sender(
                inbox, laneContext(), ProducerLimits.of(config), connections, config.get(ClientKeys.FOLLOW_REDIRECTS));
        this.senderThread = new Thread(sender, threadName(config));
        metadata.onChange(inbox::wake);
        senderThread.setDaemon(true);
        senderThread.start();
    }

    private static String threadName(ClientConfig config) {
        String clientId = config.get(ClientKeys.CLIENT_ID);
        return clientId.isEmpty() ? "tidemark-producer" : "tidemark-producer-" + clientId;
    }

    private LaneContext laneContext() {
        int deliveryTimeoutMs = config.get(ClientKeys.DELIVERY_TIMEOUT_MS);
        int requestTimeoutMs = Math.min(deliveryTimeoutMs, config.get(ClientKeys.REQUEST_TIMEOUT_MS));
        return new LaneContext(
                metadata,
                memory,
                arrays,
                incomplete,
                metrics,
                new ProduceStream.AckTerms(
                        config.get(ClientKeys.ACKS), requestTimeoutMs, config.get(ClientKeys.TRANSACTIONAL_ID)),
                config.get(ClientKeys.LINGER_MS),
                deliveryTimeoutMs);
    }

    @Override
    public CompletableFuture<RecordMetadata> send(ProducerRecord record) {
        if (isClosed || sender.isStopped()) {
            throw new IllegalStateException("the producer is closed");
        }
        try {
            return queue(record);
        } catch (TidemarkException e) {
            metrics.failedRecords.increment();
            incomplete.onFailure(e);
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Reads the monotonic clock only if it may have to wait for metadata. */
    private CompletableFuture<RecordMetadata> queue(ProducerRecord record) {
        List<RecordHeader> headers = headersOf(record);
        int recordBytes = BatchBuilder.recordMaxBytes(record.key(), record.value(), headers);
        int neededBytes = Math.min(maxRequestBytes, recordBytes + RecordBatch.HEADER_BYTES);
        ClusterView view = metadata.view();
        TopicView topic = view.topic(record.topic());
        int topicMaxBytes = view.maxBatchBytes(record.topic());
        long waitLeftMs = maxBlockMs;
        if (topic == null || topicMaxBytes < neededBytes) {
            long deadlineMs = MonotonicClock.nowMs() + maxBlockMs;
            topic = metadata.awaitTopic(record.topic(), maxBlockMs);
            topicMaxBytes = metadata.maxBatchBytes(record.topic(), neededBytes, maxBlockMs);
            waitLeftMs = deadlineMs - MonotonicClock.nowMs();
        }
        BatchLimits limits = limitsOf(topicMaxBytes);
        checkSize(recordBytes, limits);
        int partition = checkPartition(partitioner.partition(record, topic, recordBytes), topic);
        long timestampMs = record.timestampMs().orElseGet(System::currentTimeMillis);
        memory.reserve(recordBytes, waitLeftMs);
        try {
            return append(
                    new TopicPartition(record.topic(), partition),
                    new PartitionQueue.Entry(record, headers, timestampMs, recordBytes),
                    limits);
        } catch (IllegalArgumentException e) {
            memory.release(recordBytes);
            throw refused(ErrorCode.ERROR_CODE_INVALID_TIMESTAMP, String.valueOf(e.getMessage()));
        } catch (IllegalStateException e) {
            memory.release(recordBytes);
            throw e;
        }
    }

    private CompletableFuture<RecordMetadata> append(
            TopicPartition partition, PartitionQueue.Entry entry, BatchLimits limits) {
        // Unlike computeIfAbsent, get never locks a bin that two partitions share.
        PartitionQueue queue = queues.get(partition);
        if (queue == null) {
            queue = queues.computeIfAbsent(partition, this::newQueue);
        }
        Appended appended = queue.append(entry, limits, MonotonicClock::nowMs);
        if (appended.isNews()) {
            sender.onRecords(queue);
        }
        if (sender.isStopped()) {
            sender.failUnsent(queue.shut());
        }
        return appended.future();
    }

    private PartitionQueue newQueue(TopicPartition partition) {
        return new PartitionQueue(
                partition, config.get(ClientKeys.COMPRESSION_TYPE), arrays, batchIds::incrementAndGet, incomplete::add);
    }

    private static List<RecordHeader> headersOf(ProducerRecord record) {
        if (record.headers().isEmpty()) {
            return List.of();
        }
        List<RecordHeader> headers = new ArrayList<>(record.headers().size());
        for (Header header : record.headers()) {
            headers.add(new RecordHeader(header.key(), header.value()));
        }
        return headers;
    }

    private BatchLimits limitsOf(int topicMaxBytes) {
        int maxBytes = topicMaxBytes == 0 ? maxRequestBytes : Math.min(maxRequestBytes, topicMaxBytes);
        return new BatchLimits(Math.min(batchSizeBytes, maxBytes), maxBytes);
    }

    private void checkSize(int recordBytes, BatchLimits limits) {
        int batchBytes = recordBytes + RecordBatch.HEADER_BYTES;
        if (batchBytes > limits.maxBytes()) {
            throw refused(
                    ErrorCode.ERROR_CODE_BATCH_TOO_LARGE,
                    "the record takes up to " + batchBytes + " bytes, more than the " + limits.maxBytes()
                            + " that max.request.size and the topic's max.message.bytes allow");
        }
        if (recordBytes > bufferMemoryBytes) {
            throw refused(
                    ErrorCode.ERROR_CODE_BATCH_TOO_LARGE,
                    "the record takes up to " + recordBytes + " bytes, more than buffer.memory");
        }
    }

    private static int checkPartition(int partition, TopicView topic) {
        if (partition < 0 || partition >= topic.partitionCount()) {
            throw refused(
                    ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION,
                    "topic " + topic.name() + " has partitions 0 to " + (topic.partitionCount() - 1) + ", not "
                            + partition);
        }
        return partition;
    }

    private static TidemarkException refused(ErrorCode code, String message) {
        return new TidemarkException(code, message, Outcome.NOT_WRITTEN);
    }

    @Override
    public Map<String, Long> metrics() {
        return metrics.snapshot(memory);
    }

    @Override
    public void flush() {
        if (FailureRelay.receive() == null) {
            rejectInCallback("flush");
            flushUntil(MonotonicClock.deadlineMs(ChronoUnit.FOREVER.getDuration()));
        }
    }

    @Override
    public long producerId() {
        try {
            return sender.firstProducerId()
                    .orTimeout(maxBlockMs, TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof TidemarkException refusal
                    ? refusal
                    : refused(ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT, "no producer id was granted within max.block.ms");
        }
    }

    ClusterMetadata metadata() {
        return metadata;
    }

    Connections connections() {
        return connections;
    }

    /** Records sent from now on belong to this epoch's transaction. No record may be pending. */
    void startTransaction(ProducerEpoch epoch) {
        incomplete.clearFailure();
        sender.setTransaction(new BatchIdentity(epoch.getProducerId(), (short) epoch.getEpoch(), 0));
    }

    /** Sends the queued records, runs {@code meanwhile}, and throws unless every record of the transaction is acknowledged. */
    void flushTransaction(long deadlineMs, Runnable meanwhile) {
        sender.beginFlush();
        try {
            meanwhile.run();
            boolean isDone = incomplete.awaitAll(deadlineMs);
            TidemarkException failure = incomplete.firstFailure();
            if (failure != null) {
                throw failure;
            }
            if (!isDone) {
                throw refused(
                        ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT,
                        "its records were not acknowledged within max.block.ms");
            }
        } finally {
            sender.endFlush();
        }
    }

    /** Fails the pending records of the transaction without waiting for the cluster. */
    void discardTransaction(long deadlineMs) {
        sender.setTransaction(null);
        if (!incomplete.awaitAll(deadlineMs)) {
            throw refused(ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT, "a send callback blocks the producer's thread");
        }
    }

    void rejectInCallback(String method) {
        if (inbox.isOwner()) {
            throw new IllegalStateException(method + " cannot be called from a send callback: it would deadlock");
        }
    }

    private void flushUntil(long deadlineMs) {
        sender.beginFlush();
        try {
            incomplete.awaitAll(deadlineMs);
        } finally {
            sender.endFlush();
        }
    }

    @Override
    public void close() {
        close(ChronoUnit.FOREVER.getDuration());
    }

    @Override
    public void close(Duration timeout) {
        long deadlineMs = MonotonicClock.deadlineMs(timeout);
        if (isClosed) {
            return;
        }
        rejectInCallback("close");
        isClosed = true;
        try {
            flushUntil(deadlineMs);
        } finally {
            sender.stop();
            joinSender();
            queues.values().forEach(queue -> sender.failUnsent(queue.shut()));
            metadata.close();
            connections.close();
        }
    }

    private void joinSender() {
        try {
            senderThread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
