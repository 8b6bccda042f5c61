// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

import io.tidemark.v1.PackedTransactionalIds;
import io.tidemark.v1.ProducerEpoch;
import io.tidemark.v1.TransactionRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps idle transactional ids in an eighth of the memory. They cannot expire early: Flink uses an id for each checkpoint, repeats
 * its commit whenever it restores that checkpoint, and fails if the id is unknown.
 */
final class PackedIds {
    /** An upper bound of one id's size, on the heap with its index entry, and in a batch. */
    static final int ID_BYTES = 56;

    private static final int IDS_MAX = 500;

    private PackedIds() {}

    /** Adds ids to their user's last pack and to new ones, each of which fits a batch. Returns the changed packs. */
    static SortedMap<Long, PackedTransactionalIds> add(
            SortedMap<Long, PackedTransactionalIds> packs,
            String user,
            List<Map.Entry<String, TransactionRecord>> ids,
            int maxBatchBytes) {
        int capacity = Math.max(1, Math.min(IDS_MAX, maxBatchBytes / 2 / ID_BYTES));
        long unused = packs.isEmpty() ? 0 : packs.lastKey() + 1;
        long number = packs.entrySet().stream()
                .filter(pack -> pack.getValue().getUser().equals(user)
                        && pack.getValue().getFingerprintsCount() < capacity)
                .mapToLong(Map.Entry::getKey)
                .max()
                .orElse(unused);
        PackedTransactionalIds empty =
                PackedTransactionalIds.newBuilder().setUser(user).build();
        SortedMap<Long, PackedTransactionalIds> changed = new TreeMap<>();
        for (int from = 0; from < ids.size(); number = Math.max(number + 1, unused)) {
            PackedTransactionalIds pack = packs.getOrDefault(number, empty);
            int to = Math.min(ids.size(), from + capacity - pack.getFingerprintsCount());
            changed.put(number, plus(pack, ids.subList(from, to)));
            from = to;
        }
        return changed;
    }

    /** False right after a change of the producer id, because a pack holds only one. */
    static boolean canHold(TransactionRecord record) {
        return !record.hasPrevious()
                || record.getPrevious().getProducerId() == record.getProducer().getProducerId();
    }

    private static PackedTransactionalIds plus(
            PackedTransactionalIds pack, Collection<Map.Entry<String, TransactionRecord>> ids) {
        SortedMap<Long, TransactionRecord> all = new TreeMap<>();
        for (int index = 0; index < pack.getFingerprintsCount(); index++) {
            all.put(pack.getFingerprints(index), recordAt(pack, index));
        }
        ids.forEach(id -> all.put(fingerprint(id.getKey()), id.getValue()));
        PackedTransactionalIds.Builder next =
                PackedTransactionalIds.newBuilder().setUser(pack.getUser());
        all.forEach((fingerprint, record) -> next.addFingerprints(fingerprint)
                .addProducerIds(record.getProducer().getProducerId())
                .addEpochs(record.getProducer().getEpoch())
                .addPreviousEpochs(record.hasPrevious() ? record.getPrevious().getEpoch() : -1)
                .addStates(record.getState())
                .addForced(record.getForced())
                .addTimeoutsMs(record.getTimeoutMs())
                .addTimesMs(
                        Math.max(record.getUpdateTimeMs(), Math.max(record.getCommitTimeMs(), record.getNumber()))));
        return next.build();
    }

    /** The id's latest packed record; null if there is none that changed at or after {@code sinceMs}. */
    static @Nullable TransactionRecord find(Collection<PackedTransactionalIds> packs, String id, long sinceMs) {
        if (packs.isEmpty()) {
            return null;
        }
        Long fingerprint = fingerprint(id);
        TransactionRecord latest = null;
        for (PackedTransactionalIds pack : packs) {
            int index = Collections.binarySearch(pack.getFingerprintsList(), fingerprint);
            if (index >= 0 && pack.getTimesMs(index) >= (latest == null ? sinceMs : latest.getUpdateTimeMs())) {
                latest = recordAt(pack, index);
            }
        }
        return latest;
    }

    static boolean isIdleSince(PackedTransactionalIds pack, long wallMs) {
        return pack.getTimesMsList().stream().allMatch(timeMs -> timeMs < wallMs);
    }

    private static TransactionRecord recordAt(PackedTransactionalIds pack, int index) {
        ProducerEpoch.Builder pair = ProducerEpoch.newBuilder().setProducerId(pack.getProducerIds(index));
        TransactionRecord.Builder record = TransactionRecord.newBuilder()
                .setUser(pack.getUser())
                .setProducer(pair.setEpoch(pack.getEpochs(index)))
                .setState(pack.getStates(index))
                .setForced(pack.getForced(index))
                .setTimeoutMs(pack.getTimeoutsMs(index))
                .setStartTimeMs(-1)
                .setNumber(pack.getTimesMs(index))
                .setCommitTimeMs(pack.getTimesMs(index))
                .setUpdateTimeMs(pack.getTimesMs(index));
        if (pack.getPreviousEpochs(index) >= 0) {
            record.setPrevious(pair.setEpoch(pack.getPreviousEpochs(index)));
        }
        return record.build();
    }

    static long fingerprint(String id) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(id.getBytes(StandardCharsets.UTF_8)))
                    .getLong();
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JVM has SHA-256", impossible);
        }
    }
}
