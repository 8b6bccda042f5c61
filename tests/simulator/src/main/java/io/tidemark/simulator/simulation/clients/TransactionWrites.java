// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.clients;

import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.ErrorCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Writes one transaction's batches. The batches of a partition are in flight together, and are retried in order. */
final class TransactionWrites {
    private static final int ATTEMPTS = 6;

    /** A producer is unknown until its first batch in the partition arrives. */
    private static final Set<ErrorCode> SEQUENCE_GAPS =
            Set.of(ErrorCode.ERROR_CODE_OUT_OF_ORDER_SEQUENCE, ErrorCode.ERROR_CODE_UNKNOWN_PRODUCER_ID);

    private final Calls calls;
    private final TransactionApi api;
    private final Consumer<ErrorCode> done;
    private int lanes;
    private boolean isOver;

    /** {@code done} runs once: when every batch is acknowledged, or with the first error that ends the transaction. */
    TransactionWrites(Calls calls, TransactionApi api, Consumer<ErrorCode> done) {
        this.calls = calls;
        this.api = api;
        this.done = done;
    }

    void start(List<TransactionJournal.Batch> batches) {
        Map<PartitionKey, List<TransactionJournal.Batch>> byPartition = new LinkedHashMap<>();
        batches.forEach(batch -> byPartition
                .computeIfAbsent(batch.key, unused -> new ArrayList<>())
                .add(batch));
        lanes = byPartition.size();
        byPartition.values().forEach(lane -> send(lane, 0));
    }

    /** Stops retrying. Batches in flight may still be written. */
    void giveUp(ErrorCode error) {
        if (!isOver) {
            isOver = true;
            done.accept(error);
        }
    }

    private void send(List<TransactionJournal.Batch> lane, int failures) {
        if (isOver) {
            return;
        }
        SortedMap<Integer, ErrorCode> errors = new TreeMap<>();
        int leader = calls.leaderOf(lane.get(0).key);
        for (int i = 0; i < lane.size(); i++) {
            int index = i;
            TransactionJournal.Batch batch = lane.get(index);
            calls.call(leader, api.write(batch.key, batch.bytes), response -> {
                ErrorCode error = response == null ? ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT : response.getError();
                if (response != null && error == ErrorCode.ERROR_CODE_UNSPECIFIED) {
                    batch.baseOffset = response.getBaseOffset();
                }
                api.say(() -> "batch " + RecordBatch.baseSequence(batch.bytes) + "+" + batch.count + " to "
                        + TransactionJournal.nameOf(batch.key) + " at " + batch.baseOffset + ": " + error);
                errors.put(index, error);
                if (errors.size() == lane.size()) {
                    onRound(lane, List.copyOf(errors.values()), failures);
                }
            });
        }
    }

    /** Only the first error counts: the batches after it are out of sequence. */
    private void onRound(List<TransactionJournal.Batch> lane, List<ErrorCode> errors, int failures) {
        int first = 0;
        while (first < lane.size() && errors.get(first) == ErrorCode.ERROR_CODE_UNSPECIFIED) {
            first++;
        }
        // A batch can overtake one that the network has delayed. The retry sends it first, so a second refusal is
        // final.
        boolean overtook = first > 0 && first < lane.size() && SEQUENCE_GAPS.contains(errors.get(first));
        if (first == lane.size()) {
            if (--lanes == 0) {
                giveUp(ErrorCode.ERROR_CODE_UNSPECIFIED);
            }
        } else if (overtook || (Calls.isRetriable(errors.get(first)) && failures + 1 < ATTEMPTS)) {
            List<TransactionJournal.Batch> left = lane.subList(first, lane.size());
            calls.backOff(failures, () -> send(left, failures + 1));
        } else {
            giveUp(errors.get(first));
        }
    }
}
