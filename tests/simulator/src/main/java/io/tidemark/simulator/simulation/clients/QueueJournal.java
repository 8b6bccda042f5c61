// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.clients;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_RECORD_STATE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_REQUEST;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_ACCEPT;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_REJECT;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_RENEW;

import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.Batches;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimRequests;
import io.tidemark.simulator.simulation.cluster.SimShares;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ShareAcknowledgeType;
import io.tidemark.v1.ShareAcknowledgement;
import io.tidemark.v1.ShareFetchRequest;
import io.tidemark.v1.ShareFetchResponse;
import io.tidemark.v1.ShareFetchedPartition;
import io.tidemark.v1.SharePartitionRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * What the brokers have delivered to the members of one share group, and what those have acknowledged. Each event is recorded at the
 * broker, so they have one order. It reports a record that two members hold, and one that is delivered after it was accepted.
 */
public final class QueueJournal {
    /** Clients that are sent away drop their acknowledgements, so the locks end even if the leader returns in the same epoch. */
    public static final String ENDED_BY_WITHDRAWAL = "share lock ends because its leader has withdrawn";

    private final Stage stage;
    private final Map<Delivered, Story> stories = new LinkedHashMap<>();
    private final Map<Place, Story> lastDelivered = new HashMap<>();
    private final Map<Place, Long> lastGivenUp = new HashMap<>();
    private final Map<String, Long> lastClosed = new HashMap<>();

    /** For each partition, the highest leader epoch that has delivered a record, and so has opened the state. */
    private final Map<PartitionKey, Integer> deliveringEpochs = new HashMap<>();

    private final Map<Place, Lock> lastLocks = new HashMap<>();
    private long events;

    /** A record. The epoch of its batch tells it from one that has its offset after a truncation. */
    public record Delivered(PartitionKey key, long offset, int batchEpoch) {}

    record Place(String member, PartitionKey key, long offset) {}

    /** A request that has reached a broker, and the records that it accepts or rejects. */
    record Arrival(String member, long event, long timeMs, List<Verdict> verdicts) {}

    record Verdict(Story story, Place place, boolean accepts, boolean isFenced) {}

    private record Lock(Arrival fetch, int broker, int leaderEpoch, int deliveryCount) {}

    /** What has happened to one record. */
    public static final class Story {
        private @Nullable Lock lock;
        private int accepts;
        private int rejects;
        private boolean mayBeExhausted;
        private long acceptedEvent = Long.MAX_VALUE;
        private int acceptedEpoch;

        /** Whether an acceptance was not refused. */
        public boolean mayBeAccepted() {
            return accepts > 0;
        }

        public boolean mayBeGivenUp() {
            return rejects > 0 || mayBeExhausted;
        }
    }

    public QueueJournal(Stage stage) {
        this.stage = stage;
    }

    public Map<Delivered, Story> stories() {
        return stories;
    }

    /** The member's locks may end from now on. */
    void onClosing(String member) {
        lastClosed.put(member, ++events);
    }

    Arrival onRequest(SimBroker broker, ShareFetchRequest request) {
        Arrival arrival = new Arrival(
                request.getMemberId(), ++events, broker.machine().clock().monotonicMs(), new ArrayList<>());
        if (request.getSessionEpoch() < 0) {
            onClosing(arrival.member());
        }
        for (SharePartitionRequest partition : request.getPartitionsList()) {
            PartitionKey key = new PartitionKey(Uuids.of(partition.getTopicId()), partition.getPartition());
            for (ShareAcknowledgement range : partition.getAcknowledgementsList()) {
                LongStream.range(range.getFirstOffset(), range.getEndOffset())
                        .forEach(offset -> onAcknowledging(
                                broker, arrival, new Place(arrival.member(), key, offset), range.getType()));
            }
        }
        return arrival;
    }

    private void onAcknowledging(SimBroker broker, Arrival arrival, Place place, ShareAcknowledgeType type) {
        Story story = lastDelivered.get(place);
        if (story != null && (type == SHARE_ACKNOWLEDGE_TYPE_ACCEPT || type == SHARE_ACKNOWLEDGE_TYPE_REJECT)) {
            // An acknowledgement of a finished record succeeds without a write.
            boolean isOpen = !story.mayBeAccepted() && !story.mayBeGivenUp() && isHeld(place, broker);
            Verdict verdict = new Verdict(
                    story, place, type == SHARE_ACKNOWLEDGE_TYPE_ACCEPT, isOpen && isDeposed(place.key(), broker));
            arrival.verdicts().add(verdict);
            count(verdict, 1);
        }
        if (type != SHARE_ACKNOWLEDGE_TYPE_RENEW) {
            lastGivenUp.put(place, arrival.event());
        }
    }

    private boolean isHeld(Place place, SimBroker broker) {
        Lock lock = Objects.requireNonNull(lastLocks.get(place));
        return lock.broker() == broker.node() && lasts(lock, place, broker);
    }

    private boolean isDeposed(PartitionKey key, SimBroker broker) {
        PartitionImage known = broker.image().partition(key);
        return known != null && known.leaderEpoch() < deliveringEpochs.getOrDefault(key, -1);
    }

    private static void count(Verdict verdict, int change) {
        verdict.story().accepts += verdict.accepts() ? change : 0;
        verdict.story().rejects += verdict.accepts() ? 0 : change;
    }

    void onResponse(SimBroker broker, Arrival arrival, ShareFetchResponse response) {
        if (response.getError() != ERROR_CODE_UNSPECIFIED) {
            stage.world().reached("share request fails with " + SimRequests.nameOf(response.getError()));
            arrival.verdicts().forEach(verdict -> count(verdict, -1));
        }
        for (ShareFetchedPartition result : response.getPartitionsList()) {
            PartitionKey key = new PartitionKey(Uuids.of(result.getTopicId()), result.getPartition());
            arrival.verdicts().stream()
                    .filter(verdict -> verdict.place().key().equals(key))
                    .forEach(verdict -> onResult(broker, verdict, result.getAcknowledgeError()));
            forEachRecord(
                    result,
                    (record, count) -> onDelivered(
                            broker, record, new Lock(arrival, broker.node(), result.getLeaderEpoch(), count)));
        }
    }

    /** Visits the acquired offsets that have a record, with their delivery counts. */
    static void forEachRecord(ShareFetchedPartition result, BiConsumer<Delivered, Integer> visitor) {
        PartitionKey key = new PartitionKey(Uuids.of(result.getTopicId()), result.getPartition());
        for (ByteBuffer batch : Batches.split(result.getBatches().asReadOnlyByteBuffer())) {
            for (RecordView record : BatchRecords.of(batch.duplicate())) {
                result.getAcquiredList().stream()
                        .filter(range ->
                                range.getFirstOffset() <= record.offset() && record.offset() < range.getEndOffset())
                        .forEach(range -> visitor.accept(
                                new Delivered(key, record.offset(), RecordBatch.leaderEpoch(batch)),
                                range.getDeliveryCount()));
            }
        }
    }

    private void onResult(SimBroker broker, Verdict verdict, ErrorCode error) {
        stage.world()
                .reached("share acknowledgement "
                        + (error == ERROR_CODE_UNSPECIFIED ? "stored" : SimRequests.nameOf(error)));
        Story story = verdict.story();
        PartitionImage partition =
                stage.quorum().image().partition(verdict.place().key());
        ReplicaState log = broker.stateOf(verdict.place().key());
        if (verdict.isFenced()
                && log != null
                && log.logStartOffset() <= verdict.place().offset()) {
            stage.world().reached("deposed leader is asked to confirm");
            if (error == ERROR_CODE_UNSPECIFIED && keepsState()) {
                stage.world()
                        .violated(
                                "Q8 a deposed leader confirms nothing",
                                verdict.place().toString());
            }
        }
        if (error == ERROR_CODE_UNSPECIFIED
                && verdict.accepts()
                && partition != null
                && story.acceptedEvent == Long.MAX_VALUE) {
            story.acceptedEvent = ++events;
            story.acceptedEpoch = partition.leaderEpoch();
        } else if (keepsState() && (error == ERROR_CODE_INVALID_RECORD_STATE || error == ERROR_CODE_INVALID_REQUEST)) {
            count(verdict, -1);
        }
    }

    private void onDelivered(SimBroker broker, Delivered record, Lock lock) {
        Story story = stories.computeIfAbsent(record, none -> new Story());
        Lock earlier = story.lock;
        String what = record + " to " + lock.fetch().member() + " in leader epoch " + lock.leaderEpoch();
        stage.world().reached("share delivery " + Math.min(lock.deliveryCount(), SimShares.DELIVERY_LIMIT));
        if (lock.deliveryCount() > SimShares.DELIVERY_LIMIT) {
            stage.world().violated("Q4 no record exceeds its delivery limit", what);
        } else if (lock.fetch().event() > story.acceptedEvent
                && lock.leaderEpoch() >= story.acceptedEpoch
                && keepsState()
                && record.offset() < stage.keptEndOffset(record.key(), record.batchEpoch())) {
            stage.world().violated("Q1 an accepted record is not delivered again", what);
        } else if (earlier != null && keepsState() && isHeld(earlier, record, lock, broker)) {
            if (broker.hasWithdrawnSince(record.key(), earlier.fetch().timeMs())) {
                stage.world().reached(ENDED_BY_WITHDRAWAL);
            } else {
                stage.world()
                        .violated(
                                "Q2 a record has one holder",
                                what + " while " + earlier.fetch().member() + " holds it");
            }
        }
        story.lock = lock;
        story.mayBeExhausted |= lock.deliveryCount() >= SimShares.DELIVERY_LIMIT;
        Place place = new Place(lock.fetch().member(), record.key(), record.offset());
        lastDelivered.put(place, story);
        lastLocks.put(place, lock);
        deliveringEpochs.merge(record.key(), lock.leaderEpoch(), Math::max);
    }

    private boolean isHeld(Lock earlier, Delivered record, Lock next, SimBroker broker) {
        return earlier.leaderEpoch() == next.leaderEpoch()
                && earlier.deliveryCount() <= next.deliveryCount()
                && lasts(earlier, new Place(earlier.fetch().member(), record.key(), record.offset()), broker);
    }

    /** A lock begins no earlier than its request arrives. */
    private boolean lasts(Lock lock, Place place, SimBroker broker) {
        Arrival fetch = lock.fetch();
        return broker.machine().clock().monotonicMs() < fetch.timeMs() + SimShares.LOCK_MS
                && lastClosed.getOrDefault(fetch.member(), 0L) < fetch.event()
                && lastGivenUp.getOrDefault(place, 0L) <= fetch.event();
    }

    /** Whether the coordinators have everything that they ever committed. */
    public boolean keepsState() {
        return stage.isIntact(OffsetsTopic.NAME);
    }
}
