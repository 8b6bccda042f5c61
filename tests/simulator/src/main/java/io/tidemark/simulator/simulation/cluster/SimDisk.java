// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogStore;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.memory.MemoryLog;
import io.tidemark.engine.log.memory.MemoryLogStore;
import io.tidemark.engine.runtime.ProducerFold;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A machine's disk: logs of the reference implementation, with fault injection. The writes of a killed process survive. A
 * power cut may lose any unflushed suffix. The next recovery detects a flipped bit and truncates the log there.
 */
public final class SimDisk implements LogStore {
    private final World world;
    private final Prng prng;
    private final Witness oracle;
    private final MemoryLogStore store;
    private final Map<PartitionKey, SimLog> logs = new TreeMap<>();
    private final Set<PartitionKey> flipped = new TreeSet<>();
    private final Set<PartitionKey> lost = new TreeSet<>();
    private final Set<PartitionKey> rolledBack = new TreeSet<>();
    /** Logs whose reset a power cut has undone. All other losses remove a suffix. */
    private final Set<PartitionKey> undone = new TreeSet<>();

    private final boolean defersEpochs;
    private boolean full;
    private boolean shortOfSpace;
    private int strays;
    private boolean failing;
    private boolean failsToClose;
    private boolean slow;
    private long hungUntilMicros;

    SimDisk(World world, Prng prng, SimClock clock, Witness oracle) {
        this.oracle = oracle;
        this.world = world;
        this.prng = prng;
        this.store = new MemoryLogStore(clock::wallMs, ProducerFold::new);
        this.defersEpochs = prng.fork("epochs").chance(0.5);
    }

    /** Whether its logs store a leader epoch only with the first batch after they open, as closed queues do. */
    boolean defersEpochs() {
        return defersEpochs;
    }

    @Override
    public OpenedLog open(String topic, UUID topicId, int partition, LogConfig config) throws IOException {
        OpenedLog opened = store.open(topic, topicId, partition, config);
        PartitionKey key = new PartitionKey(topicId, partition);
        SimLog log = new SimLog(
                opened.log(),
                this,
                world,
                oracle.truth(key).originals(),
                end -> oracle.onStable(key, end, "compaction"),
                () -> oracle.onTrim(this, key));
        logs.put(key, log);
        boolean damaged = flipped.remove(key) && cutAnywhere(opened.log());
        if (damaged) {
            world.reached("recovery finds damage");
        }
        return new OpenedLog(log, opened.clean(), damaged, damaged ? "a flipped bit" : "");
    }

    private boolean cutAnywhere(PartitionLog log) throws IOException {
        List<Long> bases = basesFrom(log, log.logStartOffset());
        if (bases.isEmpty()) {
            return false;
        }
        log.truncateTo(prng.pick(bases), -1);
        return true;
    }

    private static List<Long> basesFrom(PartitionLog log, long offset) throws IOException {
        List<Long> bases = new ArrayList<>();
        log.scan(offset, batch -> {
            if (RecordBatch.baseOffset(batch) >= offset) {
                bases.add(RecordBatch.baseOffset(batch));
            }
        });
        return bases;
    }

    @Override
    public void delete(UUID topicId, int partition) throws IOException {
        store.delete(topicId, partition);
        logs.remove(new PartitionKey(topicId, partition));
        world.reached("log deleted");
    }

    @Override
    public void setAside(UUID topicId, int partition) throws IOException {
        store.setAside(topicId, partition);
        logs.remove(new PartitionKey(topicId, partition));
        world.reached("stray log set aside");
        strays++;
    }

    /** Like the real store, it names the log of a removed replica. Quarantined logs keep no records here. */
    @Override
    public String deleteRemnants(UUID topicId, long untilMs, IntPredicate isAssigned) {
        return logs.keySet().stream()
                .filter(key -> key.topicId().equals(topicId) && !isAssigned.test(key.partition()))
                .map(PartitionKey::toString)
                .findFirst()
                .orElse("");
    }

    /** The number of quarantined logs. */
    public int strays() {
        return strays;
    }

    public void setShortOfSpace(boolean now) {
        shortOfSpace = now;
    }

    @Override
    public boolean isShortOfSpace() {
        return shortOfSpace || isNearlyFull();
    }

    @Override
    public List<StoredLog> list() {
        return store.list();
    }

    @Override
    public void close() {
        // Each log was closed, or failed to.
    }

    /** Simulates a crash that leaves the logs unclosed. With a power loss, any unflushed suffix may be lost. */
    void crash(boolean powerLoss) throws IOException {
        store.crash(false);
        if (!powerLoss) {
            return;
        }
        for (Map.Entry<PartitionKey, SimLog> entry : logs.entrySet()) {
            PartitionLog log = entry.getValue().stored();
            if (entry.getValue().isClosed()) {
                continue;
            }
            if (log instanceof MemoryLog memory && memory.hasUnflushedRestart() && prng.chance(0.5)) {
                memory.undoRestart();
                undone.add(entry.getKey());
                lost.add(entry.getKey());
                world.reached("power cut undoes a restart");
            }
            List<Long> unforced = basesFrom(log, log.flushedEndOffset());
            // The manifest that commits a pass lists only fsynced segments.
            long compactedEndOffset = Math.min(log.compactedEndOffset(), log.logEndOffset());
            if (log.flushedEndOffset() < log.logStartOffset()
                    && prng.chance(0.3)
                    && compactedEndOffset <= log.logStartOffset()) {
                // Only the log start offset survives; the producer state below it is lost too.
                log.restartAt(log.logStartOffset(), null);
                lost.add(entry.getKey());
                world.reached("power cut loses all above the log start");
            } else if (!unforced.isEmpty() && prng.chance(0.8)) {
                log.truncateTo(Math.max(prng.pick(unforced), compactedEndOffset), -1);
                lost.add(entry.getKey());
                world.reached("power cut loses a suffix");
            }
        }
    }

    /** Removes every log of a stopped broker. */
    void erase() {
        try {
            for (PartitionKey key : logs.keySet()) {
                store.delete(key.topicId(), key.partition());
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        lost.addAll(logs.keySet());
        logs.clear();
    }

    /** Logs lose their tails silently. A partition that loses committed records this way is beyond the guarantee. */
    public void forget() {
        try {
            for (Map.Entry<PartitionKey, SimLog> entry : logs.entrySet()) {
                PartitionLog log = entry.getValue().stored();
                boolean forgot = !entry.getValue().isClosed() && cutAnywhere(log);
                world.reached(forgot ? "disk forgets" : "disk has nothing to forget");
                Truth truth = oracle.truth(entry.getKey());
                boolean wasCommitted = log.logEndOffset() < truth.highWatermark();
                if (forgot && (wasCommitted || oracle.isBeyondBudget(entry.getKey()))) {
                    oracle.beyondBudget(entry.getKey(), log.logEndOffset());
                }
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** The chosen logs lose a suffix, fsynced or not, and recovery finds nothing wrong with them. */
    public void rollBack(Predicate<PartitionKey> chosen) {
        try {
            for (Map.Entry<PartitionKey, SimLog> entry : logs.entrySet()) {
                SimLog log = entry.getValue();
                if (!log.isClosed() && chosen.test(entry.getKey()) && cutAnywhere(log.stored())) {
                    lost.add(entry.getKey());
                    rolledBack.add(entry.getKey());
                }
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    public boolean wasRolledBack(PartitionKey key) {
        return rolledBack.contains(key);
    }

    /** The replica has joined the ISR, so an earlier rollback no longer explains a missing record. */
    public void caughtUp(PartitionKey key) {
        if (!lost.contains(key)) {
            rolledBack.remove(key);
            undone.remove(key);
        }
    }

    /** The offset from which a log that lost records may lack committed ones, or hold others. */
    public long lossOffset(PartitionKey key) {
        PartitionLog log = log(key);
        return log == null || undone.contains(key) ? 0 : log.logEndOffset();
    }

    /** Flips a bit in a random log, for its next recovery to find. Returns the partition; null if there are no logs. */
    public @Nullable PartitionKey flipBit() {
        List<PartitionKey> candidates = List.copyOf(logs.keySet());
        if (candidates.isEmpty()) {
            return null;
        }
        PartitionKey key = prng.pick(candidates);
        flipped.add(key);
        lost.add(key);
        return key;
    }

    /** Whether the log has lost records without the controller knowing. */
    public boolean hasUnreportedLoss(PartitionKey key) {
        return lost.contains(key);
    }

    /** Recovery will find the flipped bits, also in a log whose earlier failure was reported and that resumed without reopening. */
    void onRestart() {
        lost.addAll(flipped);
    }

    public void lossReported() {
        lost.clear();
        lost.addAll(flipped);
    }

    /** Records that the controller knows these logs are unreliable, both now and after they are reopened. */
    public void failureReported(List<PartitionKey> keys) {
        lost.removeAll(keys);
    }

    public @Nullable PartitionLog log(PartitionKey key) {
        SimLog log = logs.get(key);
        return log == null ? null : log.stored();
    }

    public void setFull(boolean now) {
        full = now;
    }

    boolean isFull() {
        return full;
    }

    public void setFailing(boolean now) {
        failing = now;
    }

    boolean isFailing() {
        return failing;
    }

    /** Releases the files of a log that failed to close, leaving them unchanged. */
    void letGo(SimLog log) {
        logs.forEach((key, known) -> {
            if (known == log) {
                store.letGo(key.topicId(), key.partition());
            }
        });
    }

    public void setFailsToClose(boolean now) {
        failsToClose = now;
    }

    boolean failsToClose() {
        return failsToClose;
    }

    public void setSlow(boolean now) {
        slow = now;
    }

    long flushMicros() {
        return slow ? prng.between(250_000, 3_000_000) : prng.between(750, 3_000);
    }

    /** The latency of opening or closing a log, or of reading uncached data. */
    long accessMicros() {
        return slow && prng.chance(0.5) ? prng.between(15_000, 1_200_000) : prng.between(200, 15_000);
    }

    /** Blocks every thread that uses the disk for this long; 0 releases them. */
    public void hangFor(long durationMs) {
        hungUntilMicros = world.nowMicros() + durationMs * 1000;
    }

    boolean isHung() {
        return world.nowMicros() < hungUntilMicros;
    }

    public long hungUntilMs() {
        return hungUntilMicros / 1000;
    }
}
