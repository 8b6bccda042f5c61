// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer.follow;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.transfer.follow.ModelPartition.Batch;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A reader follows random histories of a source, and begins again whenever the follower reports a break. Each finding must be true
 * of the model, and the copy must never join two histories or keep a deleted key. Repeat one history with {@code
 * -Dfollower.seed=SEED -Dfollower.histories=1}.
 */
class SourceFollowerTest {
    private static final long FIRST_SEED = Long.getLong("follower.seed", 0);
    private static final int HISTORIES = Integer.getInteger("follower.histories", 400);
    private static final int STEPS = 120;

    /** A deposed leader responds for less time than this. */
    private static final long PATIENCE_MS = 40;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void everyFindingIsTrueAndNoBreakIsMissed(boolean awaitsProof) {
        Set<SourceEvent> seen = EnumSet.noneOf(SourceEvent.class);
        List<String> failures = new ArrayList<>();
        for (long seed = FIRST_SEED; seed < FIRST_SEED + HISTORIES && failures.size() < 5; seed++) {
            History history = new History(seed, awaitsProof, seen);
            try {
                history.run();
            } catch (AssertionError failure) {
                failures.add("seed " + seed + ": " + failure.getMessage() + " after " + history.trace);
            }
        }
        assertThat(failures).isEmpty();
        if (HISTORIES > 1) {
            assertThat(EnumSet.complementOf(EnumSet.copyOf(seen)))
                    .containsExactlyElementsOf(awaitsProof ? List.of() : List.of(SourceEvent.START_RECEDED));
        }
    }

    private static final class History {
        final List<String> trace = new ArrayList<>();
        private final SplittableRandom random;
        private final boolean awaitsProof;
        private final Set<SourceEvent> seen;
        private long nowMs = 10;

        private ModelPartition source = new ModelPartition();
        private ModelPartition disks = source.copy();
        private @Nullable ModelPartition deposed;
        private long deposedMs;
        private boolean readsDeposed;
        private boolean isGone;
        private int connection;

        private SourceFollower follower;
        private final List<Batch> copied = new ArrayList<>();

        /** The source's batch at the end of the copy, even if compaction had removed it. */
        private @Nullable Batch tip;

        /** The batches that compaction had replaced when the copy passed them, with the end of the source's log then. */
        private final Map<Batch, Long> replaced = new HashMap<>();

        /** Those whose replacements were still unread when the reader restarted without stored state. */
        private final Set<Batch> forgotten = new HashSet<>();

        /** Every other source names no positions, as those of older releases do. */
        private final boolean hasPositions;

        private @Nullable Object epochId;
        private boolean sourceEndedEarlier;
        private boolean sourceStartedEarlier;
        private long startOffset;
        private long endOffset;
        private int lastEpoch = -1;
        private long completeUntilMs;
        private long cleanedEndOffset = Long.MAX_VALUE;

        History(long seed, boolean awaitsProof, Set<SourceEvent> seen) {
            this.random = new SplittableRandom(seed);
            this.awaitsProof = awaitsProof;
            this.hasPositions = seed % 2 == 0;
            this.seen = seen;
            this.follower = newFollower();
        }

        private SourceFollower newFollower() {
            return awaitsProof ? SourceFollower.awaitingProof(nowMs) : SourceFollower.waiting(PATIENCE_MS);
        }

        void run() {
            for (int step = 0; step < STEPS; step++) {
                nowMs++;
                if (random.nextInt(5) < 2) {
                    read(random.nextInt(4));
                } else {
                    change();
                    sourceEndedEarlier |= source.endOffset() < endOffset;
                    sourceStartedEarlier |= source.startOffset < startOffset;
                }
            }
            endDeposedLeader();
            for (int i = 0; i < 2 * STEPS; i++) {
                nowMs++;
                if (read(3) == SourceEvent.RECORDS && completeUntilMs == nowMs) {
                    assertThat(endOffset).isEqualTo(source.endOffset());
                    assertSameKeys();
                    return;
                }
            }
            throw new AssertionError("the copy has not caught up");
        }

        private void assertSameKeys() {
            Map<Integer, Batch> latest = new HashMap<>();
            source.history.forEach(batch -> latest.put(batch.key(), batch));
            latest.forEach((key, batch) -> {
                // An unclean election leaves the source itself without a record that it had compacted.
                boolean lacksOnBothSides =
                        replaced.containsKey(batch) && source.fate(batch) == ModelPartition.Fate.REPLACED;
                if (!lacksOnBothSides && !forgotten.contains(batch)) {
                    assertThat(table(copied).get(key))
                            .isEqualTo(table(source.history).get(key));
                }
            });
        }

        /** The live keys among the offsets that both sides have. */
        private Map<Integer, Batch> table(List<Batch> batches) {
            Map<Integer, Batch> table = new HashMap<>();
            batches.stream()
                    .filter(batch -> batch.endOffset() > startOffset)
                    .forEach(batch -> table.compute(batch.key(), (key, old) -> batch.isTombstone() ? null : batch));
            return table;
        }

        private void change() {
            int choice = random.nextInt(30);
            trace.add("change " + choice);
            switch (choice) {
                case 0 -> source.startOffset = random.nextLong(source.startOffset, source.endOffset() + 1);
                case 1, 2 -> source.compact(random.nextBoolean());
                case 3 -> disks = source.copy();
                case 4 -> source.restart(nowMs);
                case 5 -> connection++;
                case 6, 7 -> {
                    endDeposedLeader();
                    deposed = source.copy();
                    deposedMs = nowMs;
                    source.elect(source.history.size());
                }
                case 8, 9 -> switchLeader(deposed != null && !readsDeposed);
                case 10 -> {
                    endDeposedLeader();
                    source.elect(random.nextInt(source.history.size() + 1));
                }
                case 11 -> {
                    endDeposedLeader();
                    source = disks.copy();
                    source.restart(nowMs);
                    connection++;
                }
                case 12 -> {
                    var last = follower.last();
                    follower = newFollower();
                    follower.resumeAfter(last);
                    replaced.keySet().stream()
                            .filter(batch -> Objects.requireNonNull(replaced.get(batch)) > endOffset)
                            .forEach(forgotten::add);
                }
                case 13 -> isGone = random.nextInt(10) == 0;
                default -> source.append(random.nextInt(1, 4), random.nextInt(4), random.nextInt(4) == 0, nowMs);
            }
        }

        private void endDeposedLeader() {
            switchLeader(false);
            deposed = null;
        }

        /** A reader changes brokers only after a failure. */
        private void switchLeader(boolean toDeposed) {
            if (readsDeposed != toDeposed) {
                readsDeposed = toDeposed;
                connection++;
                follower.classify(new SourceResponse.Failed(false), copy(), nowMs);
            }
        }

        private Copy copy() {
            return new Copy(
                    startOffset,
                    endOffset,
                    lastEpoch < 0 ? 0 : endOffset,
                    lastEpoch,
                    completeUntilMs,
                    false,
                    new Tombstones(cleanedEndOffset, false));
        }

        private SourceEvent read(int batchesMax) {
            if (nowMs - deposedMs >= PATIENCE_MS) {
                endDeposedLeader();
            }
            ModelPartition broker = readsDeposed ? Objects.requireNonNull(deposed) : source;
            SourceFollower.Position position = follower.position(endOffset, lastEpoch);
            ModelPartition.Served served = isGone
                    ? new ModelPartition.Served(new SourceResponse.Failed(true))
                    : broker.read(
                            position, batchesMax, "c" + connection, readsDeposed ? deposedMs - 1 : nowMs, epochId);
            isGone = false;
            SourceFollower.Finding finding = follower.classify(served.response(), copy(), nowMs);
            trace.add(position.offset() + "/" + position.lastEpoch() + " " + finding.event());
            seen.add(finding.event());
            react(finding, served, broker);
            return finding.event();
        }

        private void react(SourceFollower.Finding finding, ModelPartition.Served served, ModelPartition broker) {
            switch (finding.event()) {
                case RECORDS -> {
                    assertThat(isLost(broker) && endOffset > Math.max(startOffset, broker.startOffset))
                            .as("continues another history")
                            .isFalse();
                    assertThat(finding.startsEarlier()).isEqualTo(broker.startOffset < startOffset);
                    take((SourceResponse.Records) served.response(), served.byEndOffset(), broker);
                }
                case TRIMMED -> {
                    assertThat(broker.startOffset).isGreaterThan(endOffset);
                    beginAt(broker.startOffset);
                }
                case TRUNCATED, ROLLED_BACK -> {
                    assertThat(isLost(source) || sourceEndedEarlier)
                            .as("a false alarm")
                            .isTrue();
                    beginAt(0);
                }
                case START_RECEDED -> {
                    assertThat(sourceStartedEarlier).as("a false alarm").isTrue();
                    beginAt(0);
                }
                case TOMBSTONES_EXPIRED -> {
                    assertThat(broker.history).anyMatch(batch -> broker.fate(batch) == ModelPartition.Fate.EXPIRED);
                    beginAt(0);
                }
                case EVIDENCE_COMPACTED -> {
                    assertThat(broker.positions.contains(epochId) && replaced.isEmpty())
                            .as("doubts a source that knows its epoch")
                            .isFalse();
                    beginAt(0);
                }
                case EVIDENCE_DELETED -> {
                    assertThat(broker.startOffset).isGreaterThanOrEqualTo(endOffset);
                    beginAt(0);
                }
                case VERIFIED, TOPIC_GONE, UNAVAILABLE, STALE_LEADER, CHECKING, WAITING, SHORTER -> {}
            }
        }

        private boolean isLost(ModelPartition log) {
            return tip != null && !log.history.contains(tip);
        }

        private void take(SourceResponse.Records records, Map<Long, Batch> byEndOffset, ModelPartition broker) {
            SourceResponse.History known = Objects.requireNonNull(records.history());
            follower.onCopied(records, records.batches().size(), endOffset, nowMs);
            for (ByteBuffer batch : records.batches()) {
                broker.history.stream()
                        .filter(each ->
                                each.endOffset() > endOffset && each.baseOffset() < RecordBatch.endOffset(batch))
                        .filter(each -> broker.fate(each) == ModelPartition.Fate.REPLACED)
                        .forEach(each -> replaced.put(each, broker.endOffset()));
                endOffset = RecordBatch.endOffset(batch);
                if (hasPositions && lastEpoch != RecordBatch.leaderEpoch(batch)) {
                    epochId = broker.positions.get(broker.positions.size() - 1);
                }
                lastEpoch = RecordBatch.leaderEpoch(batch);
                cleanedEndOffset = Math.min(cleanedEndOffset, known.compactedEndOffset());
                if (byEndOffset.containsKey(endOffset)) {
                    copied.add(byEndOffset.get(endOffset));
                }
                tip = broker.history.stream()
                        .filter(each -> each.endOffset() == endOffset)
                        .findAny()
                        .orElseThrow();
            }
            startOffset = Math.max(startOffset, records.logStartOffset());
            completeUntilMs = Math.max(completeUntilMs, known.completeUntilMs());
        }

        private void beginAt(long offset) {
            copied.clear();
            replaced.clear();
            forgotten.clear();
            sourceEndedEarlier = false;
            sourceStartedEarlier = false;
            tip = null;
            epochId = null;
            startOffset = offset;
            endOffset = offset;
            lastEpoch = -1;
            cleanedEndOffset = Long.MAX_VALUE;
            completeUntilMs = offset == 0 ? 0 : completeUntilMs;
            follower.beginAgain();
        }
    }
}
