// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.engine.log.DamagedLogException;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogRepair;
import io.tidemark.engine.log.LogRepair.Copy;
import io.tidemark.engine.log.LogRepair.Range;
import io.tidemark.engine.log.LogRepair.Stamped;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.chronicle.ChronicleLogStore;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.FetchInput;
import io.tidemark.engine.replication.MarkerInput;
import io.tidemark.engine.replication.OpenTransaction;
import io.tidemark.engine.replication.ProducerStates;
import io.tidemark.engine.replication.ReplicationConfig;
import io.tidemark.engine.runtime.replica.LogRepairs;
import io.tidemark.engine.tier.ObjectWriter;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Broker 1 starts without the first batch of an open transaction, which no replica has. A copy appears later. */
class LateRepairTest {
    private static final PartitionKey KEY = new PartitionKey(TestCluster.TOPIC_ID, 0);
    private static final Range LOST = new Range(0, 1);
    private static final long PRODUCER = 7;

    private final RecordingMetadata metadata = new RecordingMetadata();
    private final Path root;
    private final List<Stamped> intact = new ArrayList<>();
    private volatile List<Stamped> offered = List.of();
    private TopicState state = TopicState.TOPIC_STATE_UNSPECIFIED;
    private @Nullable PartitionEngine engine;

    LateRepairTest(@TempDir Path root) {
        this.root = root;
    }

    @AfterEach
    void stop() throws Exception {
        requireNonNull(engine).stop();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theRepairedBatchOpensItsTransactionOnLeaderAndFollower(int leader) throws IOException {
        startWithoutFirstBatch(leader, true);

        repair();

        assertThat(host().replica().transactions().open())
                .extracting(OpenTransaction::firstOffset)
                .containsExactly(0L);
        assertThat(host().replica().transactions().lastStableOffset()).isZero();
        assertThat(host().producers().get(0).batches())
                .extracting(ProducerStates.Batch::firstSequence)
                .containsExactly(0, 1);
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void anOutcomeFromBeforeTheRepairCoversTheRepairedBatch(boolean hasSecondBatch, boolean isCommit) throws Exception {
        startWithoutFirstBatch(1, hasSecondBatch);
        end(isCommit);

        repair();

        assertThat(readFirst()).isEqualTo(isCommit ? "committed" : "aborted");
        assertThat(host().replica().transactions().lastStableOffset()).isEqualTo(3);
        stop();
        start();
        assertThat(readFirst()).isEqualTo(isCommit ? "committed" : "aborted");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReadOnlyTopicTakesTheMarkerOfItsUnreadableBatch(boolean isCommit) throws IOException {
        state = TopicState.TOPIC_STATE_READ_ONLY;
        startWithoutFirstBatch(1, false);
        end(isCommit);

        repair();

        assertThat(host().replica().transactions().open()).isEmpty();
        assertThat(readFirst()).isEqualTo(isCommit ? "committed" : "aborted");
    }

    @Test
    void noSnapshotKeepsTheIncompleteStateAcrossRestarts() throws Exception {
        startWithoutFirstBatch(1, false);
        end(false);
        stop();
        start();

        repair();

        assertThat(readFirst()).isEqualTo("aborted");
    }

    @Test
    void theRewrittenBatchIsUnreadableUntilTheStateIncludesIt() throws IOException {
        startWithoutFirstBatch(1, true);
        LogRepair repair = requireNonNull(LogRepair.of(host().log()));

        assertThat(repair.rewrite(LOST, intact)).isTrue();
        assertThat(repair.survey().ranges()).isEmpty();

        assertThatThrownBy(() -> host().log().readVerified(0, 1, 1).close()).isInstanceOf(DamagedLogException.class);
    }

    @Test
    void anUploadThatBeganWithTheIncompleteStateDoesNotTakeTheRepairedBatch() throws IOException {
        startWithoutFirstBatch(1, false);
        end(false);
        TierSource earlier = LocalCopy.of(host()).source();

        repair();

        assertThatThrownBy(() -> earlier.addBlock(new ObjectWriter(0), 1, 1)).hasMessageContaining("the log changed");
        try (LogSlice uploaded = LocalCopy.of(host()).source().addBlock(new ObjectWriter(0), 1, 1)) {
            assertThat(uploaded.endOffset()).isEqualTo(1);
        }
    }

    private void startWithoutFirstBatch(int leader, boolean hasSecondBatch) throws IOException {
        try (ChronicleLogStore store = ChronicleLogStore.open(root.resolve("topics"))) {
            PartitionLog log =
                    store.open("orders", KEY.topicId(), 0, LogConfig.DEFAULT).log();
            log.append(batch(0, true), 0);
            log.append(batch(1, hasSecondBatch), 1);
            intact.addAll(requireNonNull(LogRepair.of(log)).read(LOST).batches());
        }
        Path segment = root.resolve("topics/orders-0." + KEY.topicId() + "/19700101-000000P.cq4");
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            byte[] head = new byte[(int) Math.min(file.length(), 1 << 20)];
            file.readFully(head);
            file.seek(new String(head, StandardCharsets.ISO_8859_1).indexOf("record-0"));
            file.write('X');
        }
        metadata.image = TestCluster.image(
                20,
                TestCluster.topic(TestCluster.partition(leader, 1, 1, List.of(leader)))
                        .withStatus(TopicStatus.newBuilder().setState(state).build()));
        start();
    }

    private static ByteBuffer batch(int offset, boolean isTransactional) {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        if (isTransactional) {
            builder.producer(PRODUCER, (short) 0, offset);
        }
        builder.append(1, null, ("record-" + offset).getBytes(StandardCharsets.UTF_8), List.of());
        ByteBuffer batch = builder.build(offset, 0);
        RecordBatch.setTransactional(batch, isTransactional);
        return batch;
    }

    private void start() throws IOException {
        EngineMetrics metrics = new EngineMetrics(new SimpleMeterRegistry());
        engine = new PartitionEngine(
                new PartitionEngine.Settings(
                        1, 16, 600_000, new ReplicationConfig(1, 10_000, 50, 200, 1 << 20, 60_000, 1_500, false)),
                new TopicSettings(new TopicDefaults(64 << 20, 600_000, -1, -1, 1 << 20), metadata::image),
                new PartitionEngine.Parts(
                        new BrokerIdentity(1),
                        metadata,
                        ChronicleLogStore.open(root.resolve("topics"), ProducerFold::new),
                        new RecordingSender(),
                        metrics,
                        new ManualClock(),
                        (reason, cause) -> {
                            throw new AssertionError(reason, cause);
                        }),
                HintFile.at(root.resolve("hints")),
                new EngineThreads(
                        Executors.newSingleThreadExecutor(),
                        Executors.newSingleThreadExecutor(),
                        Executors.newSingleThreadScheduledExecutor(),
                        null));
        repairs().usePeers((broker, key, range) -> Optional.of(new Copy(false, offered)));
        engine.recover();
        directory().onLease(Long.MAX_VALUE);
        new AssignmentTracker(1, directory(), metrics).activate(metadata.image);
        runUntil(() -> {
            if (!repairs().isPending(KEY)) {
                directory().openAwaitingSpace();
            }
            return !directory().shardFor(KEY).hosts().isEmpty() && !directory().isOpening(KEY);
        });
    }

    private void repair() {
        offered = intact;
        repairs().keeps(KEY);
        runUntil(() -> {
            repairs().tick();
            return repairs().problemOf(KEY) == null && !repairs().isPending(KEY);
        });
        // The attempt may have reported to the shard just after its last round.
        runUntil(() -> true);
    }

    /** Without room, a leader skips a marker that it believes to close nothing. */
    private void end(boolean isCommit) {
        TransactionMarker marker = new TransactionMarker(PRODUCER, (short) 0, 1, isCommit, 1000);
        Replies reply = new Replies();
        host().writeMarker(
                        reply, token -> new MarkerInput(token, marker, OptionalInt.empty(), 500, false, 0, false), 0);
        runUntil(() -> !reply.results.isEmpty());
        assertThat(reply.results).containsExactly("written");
    }

    private String readFirst() {
        Replies reply = new Replies();
        host().fetch(reply, token -> new FetchInput.Consumer(token, 0, 1, 1, OptionalInt.empty(), 0), 0);
        runUntil(() -> !reply.results.isEmpty());
        return reply.results.get(0);
    }

    private void runUntil(BooleanSupplier condition) {
        PartitionShard shard = directory().shardFor(KEY);
        await().pollInSameThread().pollInterval(Duration.ofMillis(1)).until(() -> {
            shard.runOnce();
            return condition.getAsBoolean() && shard.isIdle();
        });
    }

    private PartitionDirectory directory() {
        return requireNonNull(engine).directory();
    }

    private LogRepairs repairs() {
        return directory().part(LogRepairs.class);
    }

    private PartitionHost host() {
        return directory().shardFor(KEY).hosts().get(0);
    }

    private static final class Replies implements ProduceReply, ReadReply {
        final List<String> results = new ArrayList<>();

        @Override
        public void completed(Effect.CompleteProduce result) {
            results.add("written");
        }

        @Override
        public ReadOptions options() {
            return new ReadOptions(ReadOptions.Reader.CONSUMER, true, false, ReadOptions.STORED.hidden(), null);
        }

        @Override
        public void served(ServedRead read) {
            LogSlice slice = read.slice();
            Outcomes outcomes = Objects.requireNonNullElse(read.outcomes(), Outcomes.NONE);
            results.add(outcomes.isAborted(slice.buffers().get(0)) ? "aborted" : "committed");
            slice.close();
        }

        @Override
        public void diverging(Effect.AnswerDiverging answer) {
            throw new AssertionError(answer);
        }

        @Override
        public void rejected(Rejection rejection) {
            results.add(rejection.error().name());
        }
    }
}
