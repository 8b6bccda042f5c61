// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.engine.log.LogStore;
import io.tidemark.engine.log.memory.MemoryLogStore;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.memory.NodeMemory;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.replication.ReplicationConfig;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ByteRateQuota;
import io.tidemark.engine.request.ClientQuotas;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.ProduceRequests;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.RequestTimeQuota;
import io.tidemark.engine.request.TestQuotas;
import io.tidemark.engine.transport.ProduceService;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.TableChanges;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceResponse;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;

/** Broker 1 as the only in-sync replica of the topic "orders", with a shard and a clock that the test steps. */
public final class SteppedBroker implements AutoCloseable {
    public static final int PARTITIONS = 8;
    public static final UUID TOPIC_ID = TestCluster.TOPIC_ID;

    final RecordingSender sender = new RecordingSender();
    final RecordingMetadata metadata = new RecordingMetadata();

    final ManualClock clock = new ManualClock();
    private final Map<String, Long> rates = new HashMap<>();
    private volatile long requestNanosPerSecond;
    private final List<Runnable> ticks = new ArrayList<>();
    private final PartitionEngine engine;
    private final DataPath path;
    private final ProduceRequests writes;
    private final ProduceService produceService;

    public SteppedBroker(Path directory, MemoryLimits limits, Authorizer authorizer) throws IOException {
        this(directory, limits, authorizer, new MemoryLogStore(System::currentTimeMillis, null));
    }

    public SteppedBroker(Path directory, MemoryLimits limits, Authorizer authorizer, LogStore logs) throws IOException {
        PartitionImage[] partitions = new PartitionImage[PARTITIONS];
        Arrays.fill(partitions, TestCluster.partition(1, 0, 0, List.of(1)));
        metadata.image = TestCluster.image(20, TestCluster.topic(partitions));
        BrokerIdentity identity = new BrokerIdentity(1);
        identity.registered(11);
        TopicSettings topics =
                new TopicSettings(new TopicDefaults(64 << 20, 600_000, -1, -1, 1 << 20), metadata::image);
        EngineMetrics metrics = new EngineMetrics(new SimpleMeterRegistry());
        FatalListener fatal = (reason, cause) -> {
            throw new AssertionError(reason, cause);
        };
        engine = new PartitionEngine(
                new PartitionEngine.Settings(
                        1, 4_096, 600_000, new ReplicationConfig(1, 10_000, 50, 200, 1 << 20, 60_000, 1_500, false)),
                topics,
                new PartitionEngine.Parts(identity, metadata, logs, sender, metrics, clock, fatal),
                HintFile.at(directory.resolve("high-watermarks")),
                new EngineThreads(
                        Executors.newSingleThreadExecutor(),
                        Executors.newSingleThreadExecutor(),
                        Executors.newSingleThreadScheduledExecutor(),
                        null));
        path = new DataPath(
                engine.directory(),
                metadata::image,
                authorizer,
                NodeMemory.of(limits),
                metrics,
                Runnable::run,
                new ClientQuotas(quota(), quota(), requestTimeQuota()));
        writes = new ProduceRequests(path, topics, new ProducerIds(metadata), clock);
        produceService = new ProduceService(path, topics, new ProducerIds(metadata), clock);
        engine.directory().onLease(Long.MAX_VALUE);
        new AssignmentTracker(1, engine.directory(), metrics).activate(metadata.image);
        engine.directory().idle().join();
        run();
    }

    private ByteRateQuota quota() {
        return new ByteRateQuota(user -> rates.getOrDefault(user, 0L), clock, ticks::add, 1 << 20, throttleMs -> {});
    }

    private RequestTimeQuota requestTimeQuota() {
        return TestQuotas.requestTime(
                new ByteRateQuota(user -> requestNanosPerSecond, clock, ticks::add, 1 << 20, throttleMs -> {}));
    }

    /** Sets every user's {@code request_percentage}. */
    public void limitRequestTime(int percent) {
        requestNanosPerSecond = percent * 10_000_000L;
    }

    /** Sets both quotas of a user; 0 removes them. */
    public void limit(String user, long bytesPerSecond) {
        rates.put(user, bytesPerSecond);
    }

    public static RequestContext peer(String name) {
        return new RequestContext(Principal.ANONYMOUS, "test", name, "");
    }

    /** A write of one batch of records whose values are zeros. */
    public static ProduceRequest write(int partition, Compression codec, int records, int valueBytes) {
        BatchBuilder batch = new BatchBuilder(codec);
        for (int i = 0; i < records; i++) {
            batch.append(1_000, null, new byte[valueBytes], List.of());
        }
        return ProduceRequest.newBuilder()
                .setTopic("orders")
                .setPartition(partition)
                .setBatch(ByteString.copyFrom(batch.build(0, 0)))
                .build();
    }

    public Clock clock() {
        return clock;
    }

    public DataPath path() {
        return path;
    }

    public ProduceRequests writes() {
        return writes;
    }

    public ProduceService produceService() {
        return produceService;
    }

    public ErrorCode produce(ProduceRequest request) {
        List<ProduceResponse> responses = new ArrayList<>();
        writes.produce(RequestContext.LOCAL, request, () -> {}, responses::add);
        // A log thread checks a duplicate before the shard responds.
        do {
            run();
        } while (responses.isEmpty() && !Thread.currentThread().isInterrupted());
        return responses.get(0).getError();
    }

    /** Commits batches of one uncompressed record each. */
    public void fill(int partition, int batches, int valueBytes) {
        for (int i = 0; i < batches; i++) {
            assertThat(produce(write(partition, Compression.NONE, 1, valueBytes)))
                    .isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
        }
    }

    /** Makes reads of the batches written so far go to the log. */
    public void dropRecentBatches() {
        engine.directory().shardFor(new PartitionKey(TOPIC_ID, 0)).hosts().forEach(PartitionHost::dropRecentBatches);
    }

    /** Replaces a partition's log with an empty one, and runs the action before that is open. */
    public void whileOpening(int partition, Runnable action) {
        PartitionDirectory directory = engine.directory();
        directory.delete(new PartitionKey(TOPIC_ID, partition));
        CompletableFuture<Void> deleted = directory.idle();
        while (!deleted.isDone()) {
            run();
        }
        action.run();
        new AssignmentTracker(1, directory, path.metrics())
                .activate(path.image().get());
        directory.idle().join();
        run();
    }

    /** Stores a row without running the shard. */
    public void put(Retraction row) {
        apply(TableChanges.NONE.put(Retractions.TABLE, row));
    }

    /** Changes the topic's status without running the shard. */
    public void put(TopicStatus status) {
        TopicImage old = Objects.requireNonNull(metadata.image.topics().get(TOPIC_ID));
        metadata.image = TestCluster.image(
                metadata.image.index() + 1,
                new TopicImage(TOPIC_ID, old.name(), old.partitions(), old.configs(), old.purgeAtMs(), status));
    }

    /** Changes the tables of the image. */
    public void apply(TableChanges changes) {
        ClusterImage old = metadata.image;
        metadata.image = new ClusterImage(
                old.index() + 1,
                old.clusterId(),
                old.brokers(),
                old.topics(),
                old.topicIds(),
                old.clusterConfigs(),
                old.nextProducerId(),
                old.featureLevel(),
                old.tables().apply(changes));
    }

    /** Replaces the broker's metadata. */
    void apply(ClusterImage image) {
        metadata.image = image;
        new AssignmentTracker(1, engine.directory(), path.metrics()).activate(image);
        run();
    }

    /** Runs the shard until it is idle. */
    public void run() {
        PartitionShard shard = engine.directory().shardFor(new PartitionKey(TOPIC_ID, 0));
        do {
            shard.runOnce();
        } while (!shard.isIdle());
    }

    public void advance(long elapsedMs) {
        clock.advance(elapsedMs);
        List<Runnable> due = List.copyOf(ticks);
        ticks.clear();
        due.forEach(Runnable::run);
        run();
    }

    /** Fails if any memory is still held. */
    @Override
    public void close() throws IOException {
        run();
        try {
            engine.stop();
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
        path.memory()
                .pools()
                .forEach(pool -> assertThat(pool.usedBytes()).as(pool.name()).isZero());
    }
}
