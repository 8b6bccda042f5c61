// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.engine.log.DiskFullException;
import io.tidemark.engine.log.EpochStart;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogFailedException;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.TestBatches;
import io.tidemark.engine.log.memory.MemoryLogStore;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.MarkerIndex;
import io.tidemark.engine.replication.PartitionReplica;
import io.tidemark.engine.replication.ReplicaError;
import io.tidemark.engine.replication.ReplicationConfig;
import io.tidemark.engine.runtime.read.ReaderCut;
import io.tidemark.engine.runtime.replica.DamagedReplicas;
import io.tidemark.engine.runtime.replica.LogEndReports;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.ArrivalStamp;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica of three records whose log is short of descriptors or space for a while. */
class HostShortageTest {
    private static final PartitionKey KEY = new PartitionKey(TestCluster.TOPIC_ID, 0);

    private final IOException noDescriptor = new FileSystemException("mark", null, "Too many open files");
    private final Map<String, IOException> failures = new HashMap<>();
    private final List<ReplicaError> errors = new ArrayList<>();
    private final ExecutorService flusher = Executors.newSingleThreadExecutor();
    private final Shards shards = new Shards(1, 2, new ManualClock(), (reason, cause) -> {
        throw new AssertionError(reason, cause);
    });
    private final PartitionShard shard = shards.shardFor(KEY);
    private PartitionLog stored;
    private PartitionHost host;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        stored = new MemoryLogStore(System::currentTimeMillis, null)
                .open("orders", KEY.topicId(), 0, LogConfig.DEFAULT)
                .log();
        for (int offset = 0; offset < 3; offset++) {
            stored.append(TestBatches.batch(offset, 1, 0, 1, 1), offset);
        }
        ReplicationConfig config = new ReplicationConfig(1, 1_000, 50, 200, 1 << 20, 60_000, 1_500, true);
        var replica = new PartitionReplica(LogRecovery.recover(stored, 0, new ProducerFold()), config);
        host = new PartitionHost(KEY, "orders", replica, failing(), ports(folder), shard);
        shard.install(host);
        shard.runOnce();
    }

    @AfterEach
    void stop() {
        flusher.shutdownNow();
    }

    private PartitionLog failing() {
        return (PartitionLog) Proxy.newProxyInstance(
                PartitionLog.class.getClassLoader(), new Class<?>[] {PartitionLog.class}, (self, method, arguments) -> {
                    IOException failure = failures.get(method.getName());
                    if (failure != null) {
                        throw failure;
                    }
                    try {
                        return method.invoke(stored, arguments);
                    } catch (InvocationTargetException failed) {
                        throw failed.getCause();
                    }
                });
    }

    private HostPorts ports(Path folder) {
        RecordingMetadata metadata = new RecordingMetadata();
        return new HostPorts(
                new ReplicaFetchers(
                        1,
                        new ReplicaFetchers.Parts(
                                new RecordingSender(), () -> metadata.image, shards, new ManualClock())),
                new IsrProposer(metadata, new BrokerIdentity(1), shards),
                new LogFlusher(flusher),
                HighWatermarkHints.load(HintFile.at(folder.resolve("high-watermarks"))),
                Runnable::run,
                new LogEndReports(1, CompletableFuture::completedFuture),
                new FailureReports(1, () -> metadata.image, failed -> new CompletableFuture<>()),
                new DamagedReplicas(1),
                new BrokerLease(),
                metadata::image,
                new EngineMetrics(new SimpleMeterRegistry()));
    }

    private void endShortage() throws Exception {
        shard.runOnce();
        assertThat(host.offlineReason()).isNull();
        failures.clear();
        host.tick(0);
        flusher.submit(() -> {}).get();
        shard.runOnce();
    }

    @Test
    void anFsyncThatFoundNoDescriptorIsRepeated() throws Exception {
        failures.put("flush", noDescriptor);
        host.log.flush();
        endShortage();

        assertThat(host.state().flushedEndOffset()).isEqualTo(3);
    }

    @Test
    void aLogThatHasFailedStopsItsReplicaWhateverTheCause() {
        failures.put("flush", new LogFailedException("failed to append", noDescriptor));
        host.log.flush();
        shard.runOnce();

        assertThat(host.offlineReason()).contains("failed to append");
    }

    @Test
    void aTrimIsRepeatedAndNotConfirmedMeanwhile() throws Exception {
        failures.put("trimTo", noDescriptor);
        assertThat(host.log.trim(2)).isNull();
        new HostEffects(host).answerOffset(new Effect.AnswerOffset(host.replies.open(new Caller()), 2, 0));
        endShortage();

        assertThat(errors).containsExactly(ReplicaError.LOG_OFFLINE);
        assertThat(stored.logStartOffset()).isEqualTo(2);
    }

    @Test
    void aTruncationIsRepeatedIfTheProducerStateCannotBeRead() {
        failures.put("fold", noDescriptor);
        assertThat(host.log.truncate(new Effect.TruncateLog(2, 1))).isNull();

        failures.clear();
        assertThat(host.log.retryRefused()).isNotNull();
        assertThat(stored.logEndOffset()).isEqualTo(2);
    }

    @Test
    void aReadIsRefusedAndTheReplicaStays() throws Exception {
        failures.put("readVerified", new IOException("Map failed"));
        host.log
                .reads()
                .serve(
                        new Effect.ServeFetch(1, 0, 1_000, 3, 7, 3, 0, 3, 0, 0, false, 3),
                        new Caller(),
                        MarkerIndex.EMPTY,
                        ReaderCut.NONE);
        endShortage();

        assertThat(errors).containsExactly(ReplicaError.LOG_OFFLINE);
    }

    @Test
    void aBatchStartsItsEpochItselfIfThereIsRoomOnlyForTheBatch() {
        failures.put("appendEpoch", new DiskFullException("full"));
        host.log.appendEpoch(4);

        host.log.append(new Effect.AppendBatch(3, 4, 3, TestBatches.batch(3, 1, 4, 1, 1), ArrivalStamp.NONE));

        assertThat(stored.epochs()).endsWith(new EpochStart(4, 3));
    }

    @Test
    void aFaultWhileAColdReadIsCopiedStopsTheReplicaAndNotTheShard() {
        host.log
                .reads()
                .serve(
                        new Effect.ServeFetch(1, 0, 1_000, 3, 7, 3, 0, 3, 0, 0, false, 3),
                        new Caller(),
                        MarkerIndex.EMPTY,
                        ReaderCut.NONE);
        shard.runOnce();

        assertThat(errors).containsExactly(ReplicaError.LOG_OFFLINE);
        assertThat(host.offlineReason()).contains("cannot be read");
    }

    private final class Caller implements ReadReply, OffsetReply {
        @Override
        public void served(ServedRead read) {
            LogSlice slice = read.slice();
            slice.close();
            throw new InternalError("a fault occurred in a recent unsafe memory access operation");
        }

        @Override
        public void found(long offset, long timestampMs, int leaderEpoch) {
            // Only errors are recorded.
        }

        @Override
        public void diverging(Effect.AnswerDiverging answer) {
            throw new AssertionError("nothing diverges");
        }

        @Override
        public void rejected(Rejection rejection) {
            errors.add(rejection.error());
        }
    }
}
