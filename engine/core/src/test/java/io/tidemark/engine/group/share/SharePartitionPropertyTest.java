// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group.share;

import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_ACCEPT;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_REJECT;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_RELEASE;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_RENEW;
import static io.tidemark.v1.ShareRecordState.SHARE_RECORD_STATE_EXHAUSTED;
import static io.tidemark.v1.ShareRecordState.SHARE_RECORD_STATE_FINISHED;
import static io.tidemark.v1.ShareRecordState.SHARE_RECORD_STATE_REJECTED;
import static io.tidemark.v1.ShareRecordState.SHARE_RECORD_STATE_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.AcquiredRecords;
import io.tidemark.v1.ShareAcknowledgeType;
import io.tidemark.v1.ShareRange;
import io.tidemark.v1.ShareRecordState;
import io.tidemark.v1.ShareState;
import io.tidemark.wire.ShareStates;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compares a {@link SharePartition} with a model that has one object for each offset, under random operations. */
class SharePartitionPropertyTest {
    private static final List<String> MEMBERS = List.of("a", "b", "c");
    private static final List<ShareAcknowledgeType> TYPES = List.of(
            SHARE_ACKNOWLEDGE_TYPE_ACCEPT,
            SHARE_ACKNOWLEDGE_TYPE_ACCEPT,
            SHARE_ACKNOWLEDGE_TYPE_RELEASE,
            SHARE_ACKNOWLEDGE_TYPE_RELEASE,
            SHARE_ACKNOWLEDGE_TYPE_REJECT,
            SHARE_ACKNOWLEDGE_TYPE_RENEW);

    @Test
    void everyRecordIsFinishedAsTheModelDemands() {
        for (int seed = 0; seed < 150; seed++) {
            try {
                new Run(seed).run();
            } catch (AssertionError broken) {
                throw new AssertionError("seed " + seed, broken);
            }
        }
    }

    private static final class Modelled {
        ShareRecordState state = SHARE_RECORD_STATE_UNSPECIFIED;
        boolean hasRecord;
        int count;
        String holder = "";
        long deadlineMs;

        boolean isAvailable() {
            return state == SHARE_RECORD_STATE_UNSPECIFIED && holder.isEmpty();
        }

        void end(ShareRecordState next) {
            state = next;
            holder = "";
        }
    }

    private static final class Run {
        private final SplittableRandom random;
        private final ShareSettings settings;
        private final List<ReadBatch> log = new ArrayList<>();
        private final List<Modelled> model = new ArrayList<>();
        private SharePartition partition =
                new SharePartition(0, ShareStates.EMPTY, SharePartitionTest.history(0, 0, 0, 0));
        private int logStart;
        private long nowMs;

        Run(int seed) {
            random = new SplittableRandom(seed);
            settings = SharePartitionTest.settings(
                    random.nextInt(2, 7),
                    random.nextInt(5, 200),
                    random.nextBoolean() ? null : new ShareSettings.DeadLetterTopic("dlq.t", false, List.of(), false));
        }

        void run() {
            for (int step = 0; step < 250; step++) {
                step();
            }
            for (int round = 0; partition.startOffset() < model.size(); round++) {
                assertThat(round).as("rounds to finish").isLessThan(10_000);
                pass(settings.lockDurationMs());
                acquire("a");
                IntStream.range(0, model.size())
                        .filter(offset -> model.get(offset).holder.equals("a"))
                        .forEach(offset -> acknowledge("a", offset, offset + 1, SHARE_ACKNOWLEDGE_TYPE_ACCEPT));
                writeDeadLetters();
                compare();
            }
        }

        private void step() {
            String member = MEMBERS.get(random.nextInt(MEMBERS.size()));
            SharePartition before = partition;
            long version = partition.version();
            long start = partition.startOffset();
            List<ShareRange> ranges = partition.state().getRangesList();
            switch (random.nextInt(20)) {
                case 0, 1, 2 -> append();
                case 3, 4, 5, 6, 7 -> acquire(member);
                case 8 -> pass(random.nextInt(700));
                case 9 -> release(member);
                case 10 -> compact();
                case 11 -> writeDeadLetters();
                case 12 -> disturb();
                default -> acknowledgeSome(member);
            }
            compare();
            assertThat(partition.startOffset()).isGreaterThanOrEqualTo(start);
            if (partition.equals(before) && partition.version() == version) {
                assertThat(partition.startOffset()).isEqualTo(start);
                assertThat(partition.state().getRangesList())
                        .as("an unchanged version")
                        .isEqualTo(ranges);
            }
        }

        private void append() {
            int size = random.nextInt(1, random.nextInt(10) == 0 ? 150 : 8);
            boolean hasRecords = random.nextInt(6) > 0;
            log.add(new ReadBatch(model.size(), model.size() + size, 0, hasRecords));
            for (int i = 0; i < size; i++) {
                model.add(new Modelled());
                model.get(model.size() - 1).hasRecord = hasRecords;
            }
        }

        private void compact() {
            int index = log.isEmpty() ? -1 : random.nextInt(log.size());
            if (index >= 0) {
                ReadBatch batch = log.get(index);
                log.set(index, new ReadBatch(batch.baseOffset(), batch.endOffset(), 0, false));
                model.subList((int) batch.baseOffset(), (int) batch.endOffset())
                        .forEach(each -> each.hasRecord = false);
            }
        }

        private void acquire(String member) {
            Claim claim = new Claim(
                    member,
                    random.nextInt(1, 30),
                    random.nextBoolean(),
                    random.nextInt(8) == 0 ? 64 : ShareStates.WINDOW_MAX);
            long from = partition.nextOffset(settings, claim.windowMax());
            if (from == SharePartition.NONE) {
                return;
            }
            assertThat(model.subList(0, (int) from)).as("below the next offset").noneMatch(Modelled::isAvailable);
            List<ReadBatch> read = log.stream()
                    .filter(batch -> batch.endOffset() > from)
                    .limit(random.nextInt(1, 6))
                    .toList();
            long oldEnd = partition.endOffset();
            List<Integer> counts = new ArrayList<>();
            for (AcquiredRecords range : partition.acquire(claim, from, read, settings, nowMs)) {
                for (Modelled each : model.subList((int) range.getFirstOffset(), (int) range.getEndOffset())) {
                    assertThat(each.isAvailable() && each.hasRecord)
                            .as("%s is available", range)
                            .isTrue();
                    each.holder = member;
                    each.deadlineMs = nowMs + settings.lockDurationMs();
                    counts.add(range.getDeliveryCount());
                    assertThat(range.getDeliveryCount())
                            .isEqualTo(++each.count)
                            .isLessThanOrEqualTo(settings.deliveryCountLimit());
                }
            }
            assertThat(!claim.isExact() || counts.size() <= claim.maxRecords()).isTrue();
            assertThat(partition.endOffset() == oldEnd
                            || partition.endOffset() - partition.startOffset() <= claim.windowMax())
                    .isTrue();
            if (settings.deliveryCountLimit() > 2 && counts.contains(settings.deliveryCountLimit())) {
                assertThat(counts).as("a last delivery").hasSize(1);
            }
            assertThat(read.isEmpty() || !read.get(0).hasRecords() || !counts.isEmpty())
                    .as("progress")
                    .isTrue();
        }

        private void acknowledgeSome(String member) {
            int[] held = IntStream.range(0, model.size())
                    .filter(offset -> model.get(offset).holder.equals(member))
                    .toArray();
            int first = held.length == 0 || random.nextInt(10) == 0
                    ? random.nextInt(model.size() + 1)
                    : held[random.nextInt(held.length)];
            acknowledge(member, first, first + random.nextInt(1, 5), TYPES.get(random.nextInt(TYPES.size())));
        }

        private void acknowledge(String member, int first, int end, ShareAcknowledgeType type) {
            int[] open = IntStream.range(Math.max(first, Math.max(logStart, (int) partition.startOffset())), end)
                    .toArray();
            boolean isValid = IntStream.of(open)
                    .allMatch(offset ->
                            offset < model.size() && model.get(offset).holder.equals(member));
            assertThat(partition.acknowledge(
                                    member, List.of(SharePartitionTest.range(first, end, type)), settings, nowMs)
                            == null)
                    .isEqualTo(isValid);
            for (int offset : isValid ? open : new int[0]) {
                Modelled each = model.get(offset);
                switch (type) {
                    case SHARE_ACKNOWLEDGE_TYPE_RENEW -> each.deadlineMs = nowMs + settings.lockDurationMs();
                    case SHARE_ACKNOWLEDGE_TYPE_RELEASE -> giveBack(each);
                    case SHARE_ACKNOWLEDGE_TYPE_REJECT -> giveUp(each, SHARE_RECORD_STATE_REJECTED);
                    default -> each.end(SHARE_RECORD_STATE_FINISHED);
                }
            }
        }

        private void giveBack(Modelled each) {
            each.holder = "";
            if (each.count >= settings.deliveryCountLimit()) {
                giveUp(each, SHARE_RECORD_STATE_EXHAUSTED);
            }
        }

        private void giveUp(Modelled each, ShareRecordState state) {
            each.end(settings.deadLetters() == null ? SHARE_RECORD_STATE_FINISHED : state);
        }

        private void pass(int ms) {
            nowMs += ms;
            partition.expireLocks(settings, nowMs);
            partition.shrink();
            model.stream()
                    .filter(each -> !each.holder.isEmpty() && each.deadlineMs <= nowMs)
                    .forEach(this::giveBack);
        }

        private void release(String member) {
            partition.releaseAll(member, settings);
            model.stream().filter(each -> each.holder.equals(member)).forEach(this::giveBack);
        }

        private void writeDeadLetters() {
            for (int offset = 0; offset < model.size(); offset++) {
                ShareRecordState state = model.get(offset).state;
                if (state == SHARE_RECORD_STATE_REJECTED || state == SHARE_RECORD_STATE_EXHAUSTED) {
                    partition.onDeadLetterDone(offset);
                    model.get(offset).end(SHARE_RECORD_STATE_FINISHED);
                }
            }
        }

        /** Retention, or a failover. */
        private void disturb() {
            if (random.nextInt(4) == 0) {
                logStart = random.nextInt(logStart, model.size() + 1);
                partition.onLogStart(logStart);
                model.subList(0, logStart).stream()
                        .filter(each -> each.state == SHARE_RECORD_STATE_UNSPECIFIED)
                        .forEach(each -> each.end(SHARE_RECORD_STATE_FINISHED));
                return;
            }
            partition = new SharePartition(
                    partition.startOffset(),
                    partition.state(),
                    SharePartitionTest.history(logStart, model.size(), 0, logStart));
            model.stream().filter(each -> !each.holder.isEmpty()).forEach(each -> {
                each.holder = "";
                each.count--;
            });
        }

        /** The partition decides when it passes an offset without a record. Everything else follows from the model. */
        private void compare() {
            ShareState stored = partition.state();
            assertThat(ShareStates.problem(partition.startOffset(), stored)).isNull();
            ShareRange[] ranges = new ShareRange[model.size()];
            Arrays.fill(ranges, ShareRange.getDefaultInstance());
            Arrays.fill(
                    ranges,
                    0,
                    (int) partition.startOffset(),
                    ShareRange.newBuilder()
                            .setState(SHARE_RECORD_STATE_FINISHED)
                            .build());
            stored.getRangesList()
                    .forEach(range ->
                            Arrays.fill(ranges, (int) range.getFirstOffset(), (int) range.getEndOffset(), range));
            int held = 0;
            for (int offset = 0; offset < model.size(); offset++) {
                Modelled each = model.get(offset);
                if (each.isAvailable() && !each.hasRecord && ranges[offset].getState() == SHARE_RECORD_STATE_FINISHED) {
                    each.end(SHARE_RECORD_STATE_FINISHED);
                }
                held += each.holder.isEmpty() ? 0 : 1;
                int count =
                        each.state == SHARE_RECORD_STATE_FINISHED ? 0 : each.count - (each.holder.isEmpty() ? 0 : 1);
                boolean isDeleted = offset < logStart && offset >= partition.endOffset();
                if (!isDeleted
                        && (ranges[offset].getState() != each.state || ranges[offset].getDeliveryCount() != count)) {
                    throw new AssertionError(
                            "offset " + offset + " should be " + each.state + " with " + count + " in " + stored);
                }
            }
            assertThat(partition.acquiredCount()).isEqualTo(held);
            assertThat(partition.startOffset() == model.size()
                            || model.get((int) partition.startOffset()).state != SHARE_RECORD_STATE_FINISHED)
                    .as("the start offset is the first that is not finished")
                    .isTrue();
        }
    }
}
