// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.runtime.Clock;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.mirror.source.BatchSource;
import io.tidemark.mirror.source.SourceAddress;
import io.tidemark.mirror.source.SourceFetch;
import io.tidemark.mirror.source.SourcePartition;
import io.tidemark.mirror.source.SourceRead;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ImportRequest;
import io.tidemark.v1.ImportResponse;
import io.tidemark.v1.MirrorPartitionRecord;
import io.tidemark.v1.SkippedOffsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A copy loop between model logs in virtual time. It checks the memory limit after every step. */
final class CopyRig implements CopyPorts, BatchSource, Clock {
    static final CopyLimits LIMITS = new CopyLimits(128 << 10, 16 << 10, 1 << 10);
    static final long TOMBSTONE_RETENTION_MS = 10_000;

    private static final UUID TOPIC = new UUID(1, 1);

    final List<ModelLog> sources;
    final List<ModelLog> targets;
    SourceRead.@Nullable Cause sourceFailure;
    CopyTask.Fork fork = CopyTask.Fork.NONE;
    int sourceLeader;
    int frozenBroker = -2;
    boolean keepsHistory;
    boolean confirmsCompleteness;

    /** Whether a response with batches is complete until it is sent. */
    boolean datesBatches;

    boolean hasTransactions;
    boolean quorumDown;
    long roundTripMs = 2;
    double importLoss;
    long cutMs = -1;
    int mostImportsInFlight;
    long polledPartitions;

    /** The least time between two steps, which grows with the partitions on a real broker. */
    long stepPauseMs;

    private final Random random = new Random(1);
    private final TreeMap<Long, List<Runnable>> events = new TreeMap<>();
    final Map<Integer, MirrorPartitionRecord> rows = new HashMap<>();
    private CopyLoop loop = new CopyLoop(this, LIMITS, this);
    private long storeMs = 5;
    private int leaderEpoch;
    private int importsInFlight;
    private long nowMs;
    private long stepDueMs;

    List<SkippedOffsets> skipped = List.of();

    CopyRig(int partitions) {
        sources = Stream.generate(ModelLog::new).limit(partitions).toList();
        targets = Stream.generate(ModelLog::new).limit(partitions).toList();
        configure(false, 0);
    }

    void configure(boolean paused, long throttleBytesPerS) {
        List<CopyTask> tasks = IntStream.range(0, sources.size())
                .mapToObj(number -> new CopyTask(
                        new PartitionKey(TOPIC, number),
                        "t",
                        leaderEpoch,
                        "mirror:m",
                        new SourcePartition("t", TOPIC, number),
                        TOMBSTONE_RETENTION_MS,
                        number == 0 ? fork : CopyTask.Fork.NONE,
                        false,
                        skipped))
                .toList();
        loop.assign(List.of(new LinkPlan(
                "m",
                new LinkPlan.Source(SourceAddress.parse("source:1", Map.of()), "source", List.of()),
                paused,
                throttleBytesPerS,
                tasks,
                Collections.emptySet())));
    }

    /** The quorum takes few rows at a time, and is slow. */
    void throttleCheckpoints(int rowsBytes, long delayMs) {
        storeMs = delayMs;
        loop = new CopyLoop(this, LIMITS, this, rowsBytes);
        configure(false, 0);
    }

    /** Another broker takes over, with only the logs and the rows. */
    void changeTargetLeader() {
        events.clear();
        leaderEpoch++;
        loop = new CopyLoop(this, LIMITS, this);
        configure(false, 0);
    }

    void run(long durationMs) {
        for (long untilMs = nowMs + durationMs; nowMs < untilMs; ) {
            if (nowMs >= stepDueMs) {
                stepDueMs = nowMs + stepPauseMs;
                loop.step();
            }
            assertThat(loop.bufferedBytes()).isBetween(0L, LIMITS.bufferBytes());
            nowMs = Math.min(nowMs + CopyLoop.TICK_MS, events.isEmpty() ? Long.MAX_VALUE : events.firstKey());
            while (events.containsKey(nowMs)) {
                events.remove(nowMs).forEach(Runnable::run);
            }
        }
    }

    CopyStatus status() {
        return loop.statuses().get(0);
    }

    long recoveryPointMs() {
        return status().recoveryPointMs(wallMs());
    }

    long bufferedBytes() {
        return loop.bufferedBytes();
    }

    void assertCopied() {
        for (int i = 0; i < sources.size(); i++) {
            assertThat(targets.get(i).live()).isEqualTo(sources.get(i).live());
        }
    }

    private void after(long delayMs, Runnable event) {
        events.computeIfAbsent(nowMs + delayMs, time -> new ArrayList<>()).add(event);
    }

    @Override
    public void fetch(SourceFetch fetch, Consumer<List<SourceRead>> done) {
        polledPartitions += fetch.maxWaitMs() > 0 ? fetch.positions().size() : 0;
        boolean idle = fetch.positions().stream()
                .allMatch(position -> position.offset()
                        == sources.get(position.partition().partition()).stableOffset());
        if (fetch.leader() != frozenBroker) {
            after(
                    roundTripMs + (idle ? fetch.maxWaitMs() : 0),
                    () -> done.accept(sourceFailure == null ? read(fetch) : fetch.failed(sourceFailure, "failed")));
        }
    }

    private List<SourceRead> read(SourceFetch fetch) {
        List<SourceRead> reads = new ArrayList<>();
        int bytes = 0;
        for (SourceFetch.Position position : fetch.positions()) {
            ModelLog log = sources.get(position.partition().partition());
            SourceRead read = log.read(
                    position,
                    Math.min(fetch.partitionMaxBytes(), fetch.maxBytes() - bytes),
                    bytes == 0,
                    keepsHistory
                            ? new SourceRead.History(
                                    List.of(),
                                    0,
                                    completeUntilMs(log, position.offset()),
                                    log.compactedEnd,
                                    hasTransactions,
                                    position.offset() < log.sparseEnd,
                                    log.requestedStart,
                                    0)
                            : null);
            bytes += read instanceof SourceRead.Records records
                    ? records.batches().remaining()
                    : 0;
            reads.add(read);
        }
        return bytes > fetch.reservedBytes() ? fetch.failed(SourceRead.Cause.TOO_LARGE, "") : reads;
    }

    private long completeUntilMs(ModelLog log, long offset) {
        boolean isKnown =
                offset < log.stableOffset() ? datesBatches : confirmsCompleteness && log.stableOffset() == log.end;
        return isKnown ? wallMs() : 0;
    }

    @Override
    public void importBatches(ImportRequest request, Consumer<ImportResponse> done) {
        ModelLog log = targets.get(request.getPartition());
        mostImportsInFlight = Math.max(mostImportsInFlight, ++importsInFlight);
        after(1, () -> importsInFlight--);
        if (random.nextDouble() >= importLoss) {
            after(1, () -> done.accept(log.write(request)));
            return;
        }
        after(
                1,
                () -> done.accept(ImportResponse.newBuilder()
                        .setError(ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT)
                        .build()));
        if (random.nextBoolean()) {
            after(random.nextInt(40), () -> log.write(request));
        }
    }

    @Override
    public void readLocal(CopyTask task, long offset, Consumer<SourceRead> done) {
        ModelLog log = targets.get(task.key().partition());
        after(1, () -> done.accept(log.read(new SourceFetch.Position(task.source(), offset, -1), 1, true, null)));
    }

    @Override
    public void store(List<MirrorPartitionRecord> submitted, Runnable done) {
        if (!quorumDown) {
            after(storeMs, () -> submitted.forEach(row -> rows.put(row.getPartition(), row)));
        }
        after(storeMs - 2, done);
    }

    @Override
    public @Nullable MirrorPartitionRecord stored(PartitionKey key) {
        return rows.get(key.partition());
    }

    @Override
    public long cutMs(String link) {
        return cutMs;
    }

    @Override
    public void post(Runnable task) {
        after(0, task);
    }

    @Override
    public BatchSource open(LinkPlan.Source source) {
        return this;
    }

    @Override
    public void release(BatchSource source) {}

    @Override
    public int leaderOf(SourcePartition partition) {
        return sourceLeader;
    }

    @Override
    public void close() {}

    @Override
    public long monotonicMs() {
        return nowMs;
    }

    @Override
    public long wallMs() {
        return 1_700_000_000_000L + nowMs;
    }
}
