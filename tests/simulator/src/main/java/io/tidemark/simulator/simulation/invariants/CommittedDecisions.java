// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import com.google.protobuf.InvalidProtocolBufferException;
import io.tidemark.engine.runtime.coordinator.TransactionTopic;
import io.tidemark.engine.transaction.Transactions;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.RecordView;
import io.tidemark.record.TransactionMarker;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.Truth;
import io.tidemark.v1.TransactionParticipant;
import io.tidemark.v1.TransactionRecord;
import io.tidemark.v1.TransactionRecordKey;
import io.tidemark.v1.TransactionState;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The decisions that the transaction coordinators have committed to their topic. */
final class CommittedDecisions {
    private final Stage stage;
    private final Map<PartitionKey, Long> endOffsets = new TreeMap<>();
    private final Map<String, TransactionRecord> records = new TreeMap<>();
    private final Map<Numbered, TransactionMarker> decisions = new HashMap<>();

    private record Numbered(long producerId, long number) {}

    CommittedDecisions(Stage stage) {
        this.stage = stage;
    }

    /** Applies the batches committed since the last call. Returns whether the model is certain to be complete. */
    boolean catchUp() {
        TopicImage topic = TransactionTopic.of(stage.quorum().image());
        if (topic == null || !stage.keepsTransactionState()) {
            return false;
        }
        for (int number = 0; number < topic.partitions().size(); number++) {
            PartitionKey key = new PartitionKey(topic.topicId(), number);
            Truth truth = stage.oracle().truth(key);
            endOffsets.put(key, truth.replay(endOffsets.getOrDefault(key, 0L), batch -> BatchRecords.of(batch)
                    .forEach(this::add)));
        }
        return true;
    }

    private void add(RecordView stored) {
        try {
            TransactionRecordKey key = TransactionRecordKey.parseFrom(stored.keyCopy());
            if (key.hasTransactionalId() && stored.value() != null) {
                add(key.getTransactionalId(), TransactionRecord.parseFrom(stored.valueCopy()));
            }
        } catch (InvalidProtocolBufferException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private void add(String id, TransactionRecord record) {
        records.put(id, record);
        if (stage.world().isVerbose()) {
            stage.world()
                    .say("committed " + id + " #" + record.getNumber() + " " + record.getState() + " epoch "
                            + record.getProducer().getEpoch());
        }
        if (Transactions.isEnding(record)) {
            TransactionMarker decision = new TransactionMarker(
                    record.getMarker().getProducerId(),
                    (short) record.getMarker().getEpoch(),
                    record.getNumber(),
                    record.getState() == TransactionState.TRANSACTION_STATE_PREPARE_COMMIT,
                    record.getCommitTimeMs());
            TransactionMarker earlier = decisions.put(new Numbered(decision.producerId(), decision.number()), decision);
            if (earlier != null && !earlier.equals(decision)) {
                stage.world()
                        .violated(TransactionsEndOnce.NAME, id + " was decided as " + earlier + " and as " + decision);
            }
        }
    }

    /** The marker that the committed decision calls for; null if that transaction is not decided. */
    @Nullable
    TransactionMarker decisionOf(TransactionMarker marker) {
        return decisions.get(new Numbered(marker.producerId(), marker.number()));
    }

    /** Whether a coordinator will send the participant a marker for this producer. */
    boolean expects(long producerId, TransactionParticipant participant) {
        return records.values().stream()
                .flatMap(record -> Stream.concat(Stream.of(record), record.getDeferredList().stream()))
                .anyMatch(record -> record.getProducer().getProducerId() == producerId
                        && Transactions.isUnfinished(record)
                        && record.getParticipantsList().contains(participant));
    }

    /** An id whose transaction is open or lacks markers; null if there is none. */
    @Nullable
    String unfinished() {
        return records.entrySet().stream()
                .filter(entry -> Transactions.isUnfinished(entry.getValue()))
                .map(entry -> entry.getKey() + " is " + entry.getValue().getState())
                .findFirst()
                .orElse(null);
    }
}
