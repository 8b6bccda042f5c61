// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.request.WireIds;
import io.tidemark.metadata.command.AlterRetractions;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.Crc;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import io.tidemark.record.StampedBatch;
import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.simulator.simulation.faults.Operator;
import io.tidemark.v1.ChangeRetractions;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import io.tidemark.wire.RetractedSpans;
import io.tidemark.wire.SpanOffsets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The records that an operator has selected, and the judge of what readers get. From a broker's metadata it takes only which retractions
 * are in force, never their spans.
 */
final class RetractionLedger {
    private static final String HIDDEN = "R1 no consumer gets a retracted record";
    private static final String KEPT = "R2 every other record is delivered as it was written";
    private static final String MARKERS = "R3 markers stay";
    private static final String STARTED = "R4 a broker that starts knows every earlier retraction";

    private static final String RESERVED = "R6 no later leader assigns a retracted offset again";

    private final Stage stage;
    private final World world;
    private final Operator operator;
    private final Prng prng;
    private final long submitsFromMs;
    private final boolean trustsClocks;

    /** Whether some of the selections are erased. */
    boolean erases;

    private final List<Selection> selections = new ArrayList<>();

    /** By id: the brokers that were running when the retraction had been committed. */
    private final Map<String, Set<UUID>> witnesses = new HashMap<>();

    /** By id: the partition's leader epoch when the retraction had been committed. */
    private final Map<String, Integer> storedEpochs = new HashMap<>();

    record RecordId(int leaderEpoch, long offset) {}

    record Selection(Retraction request, PartitionKey key, Set<RecordId> records) {
        @Nullable
        Retraction rowIn(ClusterImage image) {
            return image.rows(Retractions.TABLE).get(Retractions.key(request));
        }

        boolean isInForce(ClusterImage image) {
            Retraction row = rowIn(image);
            return row != null && !row.getReinstated();
        }

        int leaderEpoch() {
            return request.getSpans(0).getLeaderEpoch();
        }

        boolean covers(long offset) {
            return offset >= request.getSpans(0).getStartOffset()
                    && offset < request.getSpans(0).getEndOffset();
        }
    }

    /**
     * @param submitsFromMs earlier plans wait until then, so that elections come between them and their retractions
     * @param trustsClocks if not, a span's period admits every record, as after the worst jump of a clock
     */
    RetractionLedger(Stage stage, Operator operator, Prng prng, long submitsFromMs, boolean trustsClocks) {
        this.trustsClocks = trustsClocks;
        this.submitsFromMs = submitsFromMs;
        this.stage = stage;
        this.world = stage.world();
        this.operator = operator;
        this.prng = prng;
    }

    /** Selects a few committed records, often the last ones, whose offsets an unclean election may reuse. */
    void retract(SimBroker leader, PartitionKey key) {
        ReplicaState state = Objects.requireNonNull(leader.stateOf(key));
        PartitionLog log = leader.machine().disk().log(key);
        long committedEnd = state.highWatermark();
        long firstOffset = log == null ? committedEnd : Math.max(log.logStartOffset(), state.logStartOffset());
        if (log == null || firstOffset >= committedEnd) {
            return;
        }
        long end = prng.chance(0.6) ? committedEnd : prng.between(firstOffset + 1, committedEnd);
        long start = Math.max(firstOffset, end - prng.between(1, 12));
        List<StampedBatch> batches = new ArrayList<>();
        try (LogSlice slice = log.readVerified(start, Integer.MAX_VALUE, committedEnd)) {
            slice.forEachStamped((batch, stamp) -> batches.add(new StampedBatch(batch, stamp)));
            batches.removeIf(next -> RecordBatch.baseOffset(next.batch()) >= end);
            if (!batches.isEmpty()) {
                // As in the command, a span has the batches of one leader epoch.
                int epoch =
                        RecordBatch.leaderEpoch(batches.get(batches.size() - 1).batch());
                batches.removeIf(next -> RecordBatch.leaderEpoch(next.batch()) != epoch);
                long epochStart = RecordBatch.baseOffset(batches.get(0).batch());
                select(key, Math.max(start, epochStart), end, batches);
            }
        } catch (IOException unreadable) {
            world.reached("retraction: a plan fails");
        }
    }

    private void select(PartitionKey key, long start, long end, List<StampedBatch> batches) {
        RetractedSpan.Builder span = RetractedSpan.newBuilder()
                .setPartition(key.partition())
                .setStartOffset(start)
                .setEndOffset(end)
                .setLeaderEpoch(RecordBatch.leaderEpoch(batches.get(0).batch()))
                .setArrivedUntilMs(
                        trustsClocks
                                ? ArrivalStamp.timeMs(
                                        batches.get(batches.size() - 1).stamp())
                                : Long.MAX_VALUE);
        if (prng.chance(0.5)) {
            span.setProducerId(RecordBatch.producerId(prng.pick(batches).batch()));
        }
        boolean isScattered = prng.chance(0.4);
        RoaringBitmap chosen = new RoaringBitmap();
        LongStream.range(start, end)
                .filter(offset -> !isScattered || prng.chance(0.5))
                .forEach(offset -> chosen.add((int) offset));
        if (isScattered) {
            span.setOffsets(SpanOffsets.encode(chosen));
        }
        Set<RecordId> records = new HashSet<>();
        for (StampedBatch next : batches) {
            ByteBuffer batch = next.batch();
            if (!RecordBatch.isControl(batch)
                    && (!span.hasProducerId() || span.getProducerId() == RecordBatch.producerId(batch))) {
                for (RecordView record : BatchRecords.of(batch)) {
                    if (chosen.contains((int) record.offset())) {
                        records.add(new RecordId(RecordBatch.leaderEpoch(batch), record.offset()));
                    }
                }
            }
        }
        boolean isErasure = erases && prng.chance(0.2);
        Retraction request = Retraction.newBuilder()
                .setId("r" + selections.size())
                .setTopicId(WireIds.toWire(key.topicId()))
                .setErased(isErasure)
                .setFormat(isScattered || isErasure ? RetractedSpans.FORMAT : 0)
                .addSpans(span)
                .build();
        selections.add(new Selection(request, key, records));
        world.say("retract " + request.getId() + " of " + key + ": offsets " + start + "-" + end);
        long delayMs = Math.max(0, submitsFromMs - world.nowMs());
        world.after(
                delayMs * 1000, null, World.TICK, () -> submit(RetractionChange.RETRACTION_CHANGE_RETRACT, request));
    }

    void reinstateOne() {
        List<Selection> inForce = inForce();
        if (!inForce.isEmpty()) {
            submit(RetractionChange.RETRACTION_CHANGE_REINSTATE, prng.pick(inForce).request);
        }
    }

    /** Returns whether any was left. */
    boolean reinstateAll() {
        List<Selection> inForce = inForce();
        inForce.forEach(each -> submit(RetractionChange.RETRACTION_CHANGE_REINSTATE, each.request));
        return !inForce.isEmpty();
    }

    /** The erasures that the quorum has stored. */
    List<Selection> erasures() {
        return selections.stream()
                .filter(each ->
                        each.request.getErased() && each.rowIn(stage.quorum().image()) != null)
                .toList();
    }

    private List<Selection> inForce() {
        ClusterImage image = stage.quorum().image();
        return selections.stream()
                .filter(each -> each.isInForce(image)
                        && !each.request.getErased()
                        && !Objects.requireNonNull(image.topics().get(each.key.topicId()))
                                .isDeleted())
                .toList();
    }

    private void submit(RetractionChange change, Retraction request) {
        operator.submit(new AlterRetractions(ChangeRetractions.newBuilder()
                .setChange(change)
                .addRetractions(request)
                .build()));
    }

    /** Notes the retractions that have been committed since the last call. */
    void watch() {
        for (Selection each : selections) {
            if (!witnesses.containsKey(each.request.getId())
                    && each.rowIn(stage.quorum().image()) != null) {
                witnesses.put(
                        each.request.getId(),
                        stage.machines().stream()
                                .flatMap(machine -> Stream.ofNullable(machine.broker()))
                                .map(SimBroker::incarnationId)
                                .collect(Collectors.toSet()));
                PartitionImage partition = stage.quorum().image().partition(each.key);
                storedEpochs.put(each.request.getId(), partition == null ? Integer.MAX_VALUE : partition.leaderEpoch());
            }
        }
    }

    /** Call it as the broker responds. Returns the offset after the batches. */
    long judge(SimBroker broker, PartitionKey key, FetchRequest request, FetchedPartition read) {
        List<Selection> own = selections.stream()
                .filter(each -> each.key.equals(key) && (each.request.getErased() || !request.getTransfer()))
                .toList();
        long offset = request.getPartitions(0).getFetchOffset();
        for (ByteBuffer batch : SimTier.batchesOf(read)) {
            if (RecordBatch.baseOffset(batch) > offset
                    || RecordBatch.endOffset(batch) <= offset
                    || !Crc.matches(batch)) {
                world.violated(KEPT, key + " has a gap or a damaged batch at offset " + offset);
            }
            Map<Long, RecordView> delivered = new HashMap<>();
            BatchRecords.of(batch).forEach(record -> delivered.put(record.offset(), record));
            offset = RecordBatch.endOffset(batch);
            for (long at = RecordBatch.baseOffset(batch); at < offset; at++) {
                new Verdict(broker, key, request, own, new RecordId(RecordBatch.leaderEpoch(batch), at))
                        .on(delivered.get(at));
            }
        }
        return offset;
    }

    /** The check of one offset of a response. */
    private final class Verdict {
        private final SimBroker broker;
        private final PartitionKey key;
        private final FetchRequest request;
        private final List<Selection> covering;
        private final RecordId id;

        Verdict(SimBroker broker, PartitionKey key, FetchRequest request, List<Selection> own, RecordId id) {
            this.broker = broker;
            this.key = key;
            this.request = request;
            this.covering = own.stream().filter(each -> each.covers(id.offset)).toList();
            this.id = id;
        }

        void on(@Nullable RecordView delivered) {
            ByteBuffer written =
                    stage.oracle().truth(key).originals().appended().covering(id.offset, id.leaderEpoch);
            covering.forEach(this::checkKnown);
            List<Selection> inForce = covering.stream()
                    .filter(each -> each.isInForce(broker.image()))
                    .toList();
            covering.forEach(each -> checkReserved(each, written));
            if (written == null || RecordBatch.count(written) == 0) {
                require(delivered == null, KEPT);
            } else if (RecordBatch.isControl(written)) {
                reach(!inForce.isEmpty(), "a marker in a span");
                require(delivered != null || !request.getRawBatches(), MARKERS);
            } else if (inForce.stream().anyMatch(each -> each.records.contains(id))) {
                reachHidden(written);
                require(delivered == null, HIDDEN);
            } else if (delivered != null) {
                reach(inForce.stream().anyMatch(each -> each.leaderEpoch() != id.leaderEpoch), "a reused offset");
                reach(inForce.isEmpty() && covering.stream().anyMatch(this::isReinstated), "a reinstated record");
                reach(
                        inForce.stream().anyMatch(each -> each.request.getFormat() != 0),
                        "a record between scattered ones");
                require(isWritten(delivered, written), KEPT);
            } else {
                boolean mayBeAborted = RecordBatch.isTransactional(written) && !request.getRawBatches();
                // A follower can copy a rewritten batch before its metadata has the erasure.
                require(mayBeAborted || covering.stream().anyMatch(this::isErased), KEPT);
            }
        }

        /** A copy does not have the leader epochs, so it depends on this. */
        private void checkReserved(Selection selection, @Nullable ByteBuffer written) {
            Integer storedEpoch = storedEpochs.get(selection.request.getId());
            if (storedEpoch != null
                    && storedEpoch < id.leaderEpoch
                    && selection.isInForce(stage.quorum().image())) {
                world.reached("retraction: a lost offset");
                require(written == null || RecordBatch.count(written) == 0, RESERVED);
            }
        }

        private boolean isErased(Selection selection) {
            return selection.request.getErased()
                    && selection.records.contains(id)
                    && selection.isInForce(stage.quorum().image());
        }

        private boolean isReinstated(Selection selection) {
            return selection.records.contains(id) && selection.rowIn(broker.image()) != null;
        }

        private void checkKnown(Selection selection) {
            Set<UUID> running = witnesses.get(selection.request.getId());
            if (running != null && !running.contains(broker.incarnationId())) {
                world.reached("retraction: read at a broker that started later");
                require(
                        selection.rowIn(broker.image()) != null
                                || broker.image().partition(key) == null,
                        STARTED);
            }
        }

        private void reachHidden(ByteBuffer written) {
            PartitionLog log = broker.machine().disk().log(key);
            world.reached("retraction: a hidden record");
            reach(!request.getRack().isEmpty(), "a hidden record at a follower");
            reach(log != null && id.offset < log.logStartOffset(), "a hidden record in the tier");
            reach(!covering.stream().allMatch(each -> each.covers(RecordBatch.baseOffset(written))), "a split batch");
        }

        private boolean isWritten(RecordView delivered, ByteBuffer written) {
            for (RecordView record : BatchRecords.of(written)) {
                if (record.offset() == id.offset) {
                    return record.timestampMs() == delivered.timestampMs()
                            && Arrays.equals(record.keyCopy(), delivered.keyCopy())
                            && Arrays.equals(record.valueCopy(), delivered.valueCopy());
                }
            }
            return false;
        }

        private void reach(boolean isReached, String what) {
            if (isReached) {
                world.reached("retraction: " + what);
            }
        }

        private void require(boolean holds, String invariant) {
            if (!holds) {
                world.violated(invariant, id + " of " + key + " at broker " + broker.node());
            }
        }
    }
}
