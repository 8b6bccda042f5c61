// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogRepair.Copy;
import io.tidemark.engine.log.LogRepair.Range;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.chronicle.ChronicleLogStore;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.FetchInput;
import io.tidemark.engine.replication.ProduceInput;
import io.tidemark.engine.replication.ReplicaState.Role;
import io.tidemark.engine.replication.ReplicationConfig;
import io.tidemark.engine.runtime.replica.LogRepairs;
import io.tidemark.engine.runtime.replica.RemovedReplicas;
import io.tidemark.metadata.command.ClusterCommand.ReportFailedReplicas;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ClusterImages;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.RecoveryState;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Broker 1 leads a log of ten records on disk. It claims no records that its files lack, and gives up no last copy. */
class LostFilesTest {
    private static final PartitionKey KEY = new PartitionKey(TestCluster.TOPIC_ID, 0);
    private static final int RECORDS = 10;

    private final RecordingMetadata metadata = new RecordingMetadata();
    private final EngineMetrics metrics = new EngineMetrics(new SimpleMeterRegistry());
    private final ManualClock clock = new ManualClock();
    private @Nullable PartitionEngine engine;
    private @Nullable AssignmentTracker tracker;

    @TempDir
    private Path root = Path.of("");

    enum Loss {
        SEGMENT_DELETED,
        SEGMENT_EMPTIED,
        SEGMENT_SHORTENED,
        SEGMENT_ZEROED,
        DIRECTORY_EMPTIED,
        DIRECTORY_DELETED
    }

    @BeforeEach
    void writeRecords() throws IOException {
        metadata.image = TestCluster.image(20, TestCluster.topic(TestCluster.partition(1, 0, 0, List.of(1))));
        start();
        for (int i = 0; i < RECORDS; i++) {
            write("record-" + i);
        }
    }

    @AfterEach
    void stop() throws Exception {
        requireNonNull(engine).stop();
    }

    @ParameterizedTest
    @EnumSource
    void aWriteThatMeetsALossMakesTheReplicaLeaveAndCopyTheLogAgain(Loss loss) throws IOException {
        follow(TestCluster.partition(1, 0, 1, List.of(1, 2)));
        closeFiles();
        lose(loss);
        write("after");

        assertLeavesAndRefetchesFrom(loss == Loss.SEGMENT_SHORTENED ? 5 : 0);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "SEGMENT_SHORTENED")
    void aReadThatMeetsALossMakesTheReplicaLeaveAndCopyTheLogAgain(Loss loss) throws IOException {
        follow(TestCluster.partition(1, 0, 1, List.of(1, 2)));
        closeFiles();
        lose(loss);

        assertThat(read(0)).isEqualTo("LOG_OFFLINE");
        assertLeavesAndRefetchesFrom(0);
    }

    @Test
    void aLogThatNobodyUsesNoticesThatItsLastSegmentIsGone() throws IOException {
        follow(TestCluster.partition(1, 0, 1, List.of(1, 2)));
        lose(Loss.SEGMENT_DELETED);
        host().tend(LogConfig.DEFAULT, 0);

        assertLeavesAndRefetchesFrom(0);
    }

    @Test
    void aCorruptBatchAtTheLogEndIsNotServed() throws IOException {
        corrupt("record-9");

        assertThat(read(0)).isEqualTo("up to 9");
        assertThat(read(9)).isEqualTo("CORRUPT_BATCH");
    }

    @Test
    void theOnlyCopyStaysInServiceUntilAnotherReplicaIsInSync() throws IOException {
        closeFiles();
        lose(Loss.SEGMENT_DELETED);
        write("after");
        assertThat(read(RECORDS)).isEqualTo("up to 11");
        assertThat(metadata.commands).isEmpty();

        follow(TestCluster.partition(1, 0, 1, List.of(1, 2)));
        assertLeavesAndRefetchesFrom(0);
    }

    @Test
    void aCorruptLogKeepsItsLaterRecordsIfTheOtherReplicasHaveLeftToo() throws IOException {
        follow(TestCluster.partition(1, 0, 1, List.of(1, 2)));
        corrupt("record-3");
        requireNonNull(engine).onDamage(KEY.topicId(), 0, "a bad record");
        assertThat(read(3)).isEqualTo("LOG_OFFLINE");

        follow(TestCluster.lost(2, List.of(1, 2)));
        repair();
        follow(TestCluster.partition(1, 3, 3, List.of(1)));

        assertThat(read(4)).isEqualTo("up to 10");
    }

    @Test
    void aReassignedReplicaKeepsItsFilesWhileNoOtherIsInSync() throws IOException {
        follow(TestCluster.movedTo(2, 1, List.of(2, 3)));
        follow(elsewhere(List.of(), 2, -1));
        deleteRemoved();
        assertThat(segment()).exists();

        follow(elsewhere(List.of(3), 3, -1));
        deleteRemoved();
        assertThat(logDirectory()).doesNotExist();
        assertThat(names(root.resolve("topics"))).noneMatch(name -> name.endsWith(".stray"));
    }

    @Test
    void aReassignedReplicaOffersItsRecordsUntilARemainingOneIsIntact() throws IOException {
        AtomicBoolean isIntact = new AtomicBoolean();
        repairs().usePeers((broker, key, range) -> Optional.of(new Copy(isIntact.get(), List.of())));
        follow(TestCluster.movedTo(2, 1, List.of(2, 3)));
        follow(elsewhere(List.of(3), 2, -1));

        poll(() -> {
            deleteRemoved();
            assertThat(segment()).exists();
            return offer(new Range(3, 4))
                    .filter(copy -> copy.batches().size() == 1)
                    .isPresent();
        });
        deleteRemoved();
        assertThat(segment()).exists();

        isIntact.set(true);
        poll(() -> {
            deleteRemoved();
            return !Files.exists(logDirectory());
        });
    }

    @Test
    void theOnlyReplicaScansItsLogForARemovedOneAndRepairsFromIt() throws IOException {
        AtomicReference<Optional<Copy>> removed = new AtomicReference<>(Optional.empty());
        repairs()
                .usePeers((broker, key, range) ->
                        broker.brokerId() == 2 ? requireNonNull(removed.get()) : Optional.empty());
        Optional<Copy> intact = offer(new Range(3, 4));
        follow(TestCluster.movedTo(1, 1, List.of(1)));
        corrupt("record-3");

        poll(() -> offer(Range.WHOLE_LOG).isPresent());
        assertThat(offer(Range.WHOLE_LOG).map(Copy::isIntact)).contains(false);

        removed.set(intact);
        awaitRepair();
    }

    private void awaitRepair() {
        poll(() -> {
            repair();
            return offer(Range.WHOLE_LOG).filter(Copy::isIntact).isPresent();
        });
        // The repaired batches are withheld until the shard has handled the end of the attempt.
        await().pollInSameThread().untilAsserted(() -> assertThat(read(0)).isEqualTo("up to 10"));
    }

    private static void poll(Callable<Boolean> condition) {
        await().pollInSameThread().until(condition);
    }

    private LogRepairs repairs() {
        return directory().part(LogRepairs.class);
    }

    private Optional<Copy> offer(Range range) {
        return repairs().read(KEY, range).toCompletableFuture().join();
    }

    @Test
    void aReassignedReplicaIsQuarantinedIfItsSuccessorsMayHaveLostRecords() throws IOException {
        follow(TestCluster.movedTo(2, 1, List.of(2, 3)));
        follow(elsewhere(List.of(3), 3, 3));
        deleteRemoved();

        assertThat(names(root.resolve("topics"))).anyMatch(name -> name.endsWith(".stray"));
    }

    @Test
    void soIsOneThatWasReassignedWhileItsBrokerWasDown() throws Exception {
        restartWith(elsewhere(List.of(3), 5, 3));

        assertThat(names(root.resolve("topics"))).anyMatch(name -> name.endsWith(".stray"));
    }

    @Test
    void soIsALogThatIsNewerThanTheMetadataWhichAssignsItElsewhere() throws Exception {
        follow(TestCluster.partition(1, 7, 7, List.of(1)));
        write("later");
        restartWith(elsewhere(List.of(3), 5, -1));

        assertThat(names(root.resolve("topics"))).anyMatch(name -> name.endsWith(".stray"));
    }

    private void restartWith(PartitionImage partition) throws Exception {
        stop();
        metadata.image = TestCluster.image(99, TestCluster.topic(partition));
        start();
        directory().noteUnclaimed(metadata.image);
        deleteRemoved();
    }

    private static PartitionImage elsewhere(List<Integer> isr, int leaderEpoch, int lastUncleanLeaderEpoch) {
        return new PartitionImage(
                List.of(2, 3),
                List.of(),
                List.of(),
                isr,
                List.of(),
                List.of(),
                isr.isEmpty() ? PartitionImage.NO_LEADER : isr.get(0),
                leaderEpoch,
                leaderEpoch,
                2,
                RecoveryState.RECOVERED,
                lastUncleanLeaderEpoch,
                PartitionImage.NO_THROTTLE,
                List.of(),
                1,
                Collections.emptySortedMap());
    }

    private void assertLeavesAndRefetchesFrom(long offset) {
        runUntil(() -> host().offlineReason() != null);
        assertThat(metadata.commands).hasAtLeastOneElementOfType(ReportFailedReplicas.class);

        follow(TestCluster.partition(2, 1, 2, List.of(2)));
        repair();

        assertThat(host().state().role()).isEqualTo(Role.FOLLOWER);
        assertThat(host().state().logEndOffset()).isEqualTo(offset);
    }

    private void lose(Loss loss) throws IOException {
        long middle = positionOf("record-5");
        try (FileChannel file = FileChannel.open(segment(), StandardOpenOption.WRITE)) {
            switch (loss) {
                case SEGMENT_DELETED -> Files.delete(segment());
                case SEGMENT_EMPTIED -> file.truncate(0);
                case SEGMENT_SHORTENED -> file.truncate(middle);
                case SEGMENT_ZEROED -> file.write(ByteBuffer.allocate(16 << 10), 0);
                case DIRECTORY_EMPTIED, DIRECTORY_DELETED -> {
                    for (String name : names(logDirectory())) {
                        Files.delete(logDirectory().resolve(name));
                    }
                }
            }
        }
        if (loss == Loss.DIRECTORY_DELETED) {
            Files.delete(logDirectory());
        }
    }

    private void corrupt(String value) throws IOException {
        try (FileChannel file = FileChannel.open(segment(), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {'X'}), positionOf(value));
        }
        host().dropRecentBatches();
    }

    private long positionOf(String value) throws IOException {
        try (var in = Files.newInputStream(segment())) {
            return new String(in.readNBytes(64 << 10), StandardCharsets.ISO_8859_1).indexOf(value);
        }
    }

    private Path logDirectory() {
        return root.resolve("topics").resolve("orders-0." + KEY.topicId());
    }

    private Path segment() {
        return logDirectory().resolve("19700101-000000P.cq4");
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    private void start() throws IOException {
        FatalListener fatal = (reason, cause) -> {
            throw new AssertionError(reason, cause);
        };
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
                        clock,
                        fatal),
                HintFile.at(root.resolve("hints")),
                new EngineThreads(
                        Executors.newSingleThreadExecutor(),
                        Executors.newSingleThreadExecutor(),
                        Executors.newSingleThreadScheduledExecutor(),
                        null));
        engine.recover();
        directory().onLease(Long.MAX_VALUE);
        tracker = new AssignmentTracker(1, directory(), metrics);
        tracker.activate(metadata.image);
        settle();
    }

    private PartitionDirectory directory() {
        return requireNonNull(engine).directory();
    }

    private PartitionHost host() {
        return directory().shardFor(KEY).hosts().get(0);
    }

    private void follow(PartitionImage partition) {
        ClusterImage before = metadata.image;
        metadata.image = TestCluster.image(before.index() + 1, TestCluster.topic(partition));
        requireNonNull(tracker).onImage(before, metadata.image, ClusterImages.diff(before, metadata.image));
        settle();
    }

    private void repair() {
        directory().repairDamaged(metadata.image);
        settle();
    }

    private void deleteRemoved() {
        clock.advance(RemovedReplicas.DELAY_MS);
        directory().deleteRemoved(metadata.image);
        settle();
    }

    private void closeFiles() {
        host().dropRecentBatches();
        host().rest(0);
    }

    private void settle() {
        runUntil(directory().idle()::isDone);
    }

    private void runUntil(BooleanSupplier condition) {
        PartitionShard shard = directory().shardFor(KEY);
        await().pollInSameThread().pollInterval(Duration.ofMillis(1)).until(() -> {
            shard.runOnce();
            return condition.getAsBoolean() && shard.isIdle();
        });
    }

    private void write(String value) {
        BatchBuilder batch = new BatchBuilder(Compression.NONE);
        batch.append(1, null, value.getBytes(StandardCharsets.UTF_8), List.of());
        Replies reply = new Replies();
        host().produce(reply, token -> new ProduceInput(token, batch.build(0, 0), 1, OptionalInt.empty(), 500), 0);
        runUntil(() -> !reply.results.isEmpty());
    }

    private String read(long offset) {
        Replies reply = new Replies();
        host().fetch(reply, token -> new FetchInput.Consumer(token, offset, 1 << 20, 1, OptionalInt.empty(), 0), 0);
        runUntil(() -> !reply.results.isEmpty());
        return reply.results.get(0);
    }

    private static final class Replies implements ProduceReply, ReadReply {
        final List<String> results = new ArrayList<>();

        @Override
        public void completed(Effect.CompleteProduce result) {
            results.add("written");
        }

        @Override
        public void served(ServedRead read) {
            LogSlice slice = read.slice();
            results.add("up to " + slice.endOffset());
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
