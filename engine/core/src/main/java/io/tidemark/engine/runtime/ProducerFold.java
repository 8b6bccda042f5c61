// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.DigestTable;
import io.tidemark.engine.log.LogFold;
import io.tidemark.engine.replication.ProducerStates;
import io.tidemark.engine.replication.ProducerStates.Batch;
import io.tidemark.engine.replication.ProducerStates.Snapshot;
import io.tidemark.engine.replication.ProducerTransaction;
import io.tidemark.engine.runtime.replica.SavedTransactions;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The producer state of a log, as the log saves it (guard G41: a cache, never the truth). It holds every producer that
 * has not expired, so the leader's {@link ProducerQuota} bounds it. In a mirror, the limits in the batches' stamps do.
 *
 * <p>A snapshot lists the producers, then their arrival times, and then their last timestamps. A stored snapshot
 * may lack the times.
 *
 * <p>Version 2 is written only for a log that has had transactions. It appends each producer's {@link ProducerTransaction}
 * and the {@code MarkerIndex}.
 *
 * <p>The producers of recently imported batches follow as a snapshot of their own, if there are any. A reader may stop before it.
 */
public final class ProducerFold implements LogFold {
    private static final Logger LOG = LoggerFactory.getLogger(ProducerFold.class);

    /** So many producers fit the largest message that a follower accepts. */
    private static final int TRANSFERRED_MAX = 400_000;

    private static final int TRANSFERRED_BYTES = 160;

    private static final byte VERSION = 1;
    private static final byte TRANSACTIONS_VERSION = 2;
    private static final int HEAD_BYTES = 1 + Integer.BYTES;
    private static final int PRODUCER_BYTES = Long.BYTES + Short.BYTES + 1;
    private static final int BATCH_BYTES = 2 * Integer.BYTES + Long.BYTES;
    private static final long UNKNOWN_TIME = -1;

    private final long expiryMs;
    private final long wallMs;
    private ProducerStates states = new ProducerStates();

    /** No producers, and none ever expires. */
    public ProducerFold() {
        this(Long.MAX_VALUE, 0);
    }

    /**
     * No producers.
     *
     * @param expiryMs a producer is dropped this long after its last batch arrived
     * @param wallMs the current time, in epoch milliseconds
     */
    public ProducerFold(long expiryMs, long wallMs) {
        this.expiryMs = expiryMs;
        this.wallMs = Math.max(0, wallMs);
    }

    /** Creates the state from producer snapshots. */
    static ProducerFold of(List<Snapshot> snapshots) {
        ProducerFold fold = new ProducerFold();
        fold.states = ProducerStates.of(snapshots);
        return fold;
    }

    /** The producers that have not expired by now. */
    ProducerStates states() {
        states.expireArrivedBy(wallMs - expiryMs);
        return states;
    }

    /** The producers for a follower that resets its log, in order of their last writes: the last 400,000 at most, and
     * all with an open transaction. */
    public List<Snapshot> newest() {
        int surplus = Math.max(0, states().size() - TRANSFERRED_MAX);
        if (surplus > 0) {
            LOG.warn(
                    "A follower gets no state of the {} oldest producers of a partition, and would store their retries"
                            + " again; reuse producers or lower producer.id.expiration.ms",
                    surplus);
        }
        return Stream.concat(
                        states.stream().limit(surplus).filter(producer -> producer.transaction()
                                .isOpen()),
                        states.stream().skip(surplus))
                .toList();
    }

    /** The newest digests that fit into one message beside this many producers. */
    static ByteBuffer digestsBeside(int producers, ByteBuffer digests) {
        int roomBytes = Math.max(0, TRANSFERRED_MAX - producers) * TRANSFERRED_BYTES;
        return DigestTable.of(digests)
                .newest(roomBytes / DigestTable.ENTRY_BYTES)
                .encoded();
    }

    @Override
    public void clear() {
        states = new ProducerStates();
    }

    public void onBatch(ByteBuffer batch) {
        onBatch(batch, UNKNOWN_TIME);
    }

    /**
     * Expires as the leader did when the batch arrived, so a replay never holds more producers than the leader held.
     */
    public void onBatch(ByteBuffer batch, long arrivalMs) {
        if (arrivalMs >= 0) {
            states.expireArrivedBy(Math.min(arrivalMs, wallMs) - expiryMs);
        }
        states.replay(batch, arrivalMs);
    }

    @Override
    public void onStamped(ByteBuffer batch, long stamp) {
        onBatch(batch, ArrivalStamp.timeMs(stamp));
        states.applyLimit(stamp);
    }

    @Override
    public void onImported(ByteBuffer batch, long stamp) {
        states.replayUntracked(batch, ArrivalStamp.timeMs(stamp));
    }

    @Override
    public boolean hasTransactions() {
        return states.markers().endOffset() > 0;
    }

    /** Readers of the open transactions then look for their markers there, and fail instead of assuming an outcome. */
    @Override
    public void onLostMarkers(long fromOffset, long toOffset) {
        states.stream()
                .map(Snapshot::transaction)
                .filter(ProducerTransaction::isOpen)
                .mapToLong(ProducerTransaction::openOffset)
                .min()
                .ifPresent(firstOffset -> states.restoreMarkers(
                        states.markers().withUnknown(firstOffset, fromOffset, toOffset, states.position()),
                        states.position()));
    }

    @Override
    public Predicate<ByteBuffer> neededHeaders() {
        return states()::remembers;
    }

    @Override
    public Predicate<ByteBuffer> replaceableHeaders() {
        return states()::isOnlyEvidence;
    }

    @Override
    public long[] rememberedOffsets() {
        return states().stream()
                .filter(producer -> producer.producerId() != RecordBatch.NO_PRODUCER_ID)
                .flatMap(producer -> producer.batches().stream())
                .mapToLong(batch ->
                        batch.baseOffset() + ((batch.lastSequence() - batch.firstSequence()) & Integer.MAX_VALUE))
                .sorted()
                .distinct()
                .toArray();
    }

    @Override
    public void forgetBelow(long offset) {
        states.forgetMarkersBelow(offset);
    }

    @Override
    public ByteBuffer save() {
        ByteBuffer tracked = saveTracked();
        List<Snapshot> untracked = states.untrackedSnapshots(wallMs);
        if (untracked.isEmpty()) {
            return tracked;
        }
        ByteBuffer rest = of(untracked).saveTracked();
        return ByteBuffer.allocate(tracked.remaining() + rest.remaining())
                .put(tracked)
                .put(rest)
                .flip();
    }

    private ByteBuffer saveTracked() {
        int count = states().size();
        int transactionBytes = SavedTransactions.sizeBytes(states);
        int timesAt = HEAD_BYTES
                + states.stream()
                        .mapToInt(
                                producer -> PRODUCER_BYTES + producer.batches().size() * BATCH_BYTES)
                        .sum();
        ByteBuffer out = ByteBuffer.allocate(timesAt + 2 * count * Long.BYTES + transactionBytes);
        ByteBuffer times = out.duplicate().position(timesAt);
        ByteBuffer timestamps = out.duplicate().position(timesAt + count * Long.BYTES);
        out.put(transactionBytes == 0 ? VERSION : TRANSACTIONS_VERSION).putInt(count);
        states.stream().forEachOrdered(producer -> {
            out.putLong(producer.producerId()).putShort(producer.producerEpoch());
            out.put((byte) producer.batches().size());
            for (Batch batch : producer.batches()) {
                out.putInt(batch.firstSequence()).putInt(batch.lastSequence()).putLong(batch.baseOffset());
            }
            times.putLong(producer.lastArrivalMs());
            timestamps.putLong(producer.lastTimestampMs());
        });
        if (transactionBytes > 0) {
            SavedTransactions.write(states, timestamps);
        }
        return out.rewind();
    }

    @Override
    public void restore(ByteBuffer saved) {
        restore(saved, UNKNOWN_TIME);
    }

    /** A producer that was saved without a time gets the latest one that it can have. */
    @Override
    public void restore(ByteBuffer saved, long arrivedByMs) {
        ByteBuffer in = saved.duplicate();
        byte version = in.get();
        if (version != VERSION && version != TRANSACTIONS_VERSION) {
            throw new IllegalArgumentException("unsupported producer state snapshot version " + version);
        }
        int count = in.getInt();
        ByteBuffer times = in.duplicate();
        for (int i = 0; i < count; i++) {
            int batches = times.get(times.position() + PRODUCER_BYTES - 1);
            times.position(times.position() + PRODUCER_BYTES + batches * BATCH_BYTES);
        }
        ByteBuffer timestamps =
                times.duplicate().position(Math.min(times.limit(), times.position() + count * Long.BYTES));
        ByteBuffer transactions =
                version == VERSION ? null : times.duplicate().position(times.position() + 2 * count * Long.BYTES);
        clear();
        for (int i = 0; i < count; i++) {
            long arrivalMs = times.hasRemaining() ? times.getLong() : UNKNOWN_TIME;
            long timestampMs = timestamps.hasRemaining() ? timestamps.getLong() : UNKNOWN_TIME;
            ProducerTransaction transaction =
                    transactions == null ? ProducerTransaction.NONE : SavedTransactions.readProducer(transactions);
            states.add(producer(
                    in, arrivalMs < 0 ? Math.max(UNKNOWN_TIME, arrivedByMs) : arrivalMs, timestampMs, transaction));
        }
        if (transactions != null) {
            SavedTransactions.readIndex(transactions, states);
        }
        ByteBuffer rest = transactions == null ? timestamps : transactions;
        if (rest.hasRemaining()) {
            ProducerFold untracked = new ProducerFold();
            untracked.restore(rest.slice());
            states.restoreUntracked(untracked.states.snapshots());
        }
    }

    private static Snapshot producer(ByteBuffer in, long arrivalMs, long timestampMs, ProducerTransaction transaction) {
        long producerId = in.getLong();
        short producerEpoch = in.getShort();
        List<Batch> batches = new ArrayList<>();
        for (int left = in.get(); left > 0; left--) {
            batches.add(new Batch(in.getInt(), in.getInt(), in.getLong()));
        }
        return new Snapshot(producerId, producerEpoch, batches, arrivalMs, timestampMs, transaction);
    }
}
