// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.engine.group.Group;
import io.tidemark.engine.group.GroupRecord;
import io.tidemark.engine.group.GroupRecordCodec;
import io.tidemark.engine.group.Groups;
import io.tidemark.engine.group.PendingOffsets;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.engine.transaction.Participants;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.RecordView;
import io.tidemark.simulator.simulation.cluster.Lineage;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.Truth;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Whatever is pending in a group has a marker coming, unless an unclean election has lost one of its producer. */
final class NoOffsetHangs implements Invariant {
    private final TransactionModel model;
    private Groups groups = Groups.NONE;
    private long endOffset;
    /** The losses of the partition that {@link #groups} accounts for. */
    private long losses;

    NoOffsetHangs(TransactionModel model) {
        this.model = model;
    }

    @Override
    public String name() {
        return "every pending offset is in its coordinator's record";
    }

    @Override
    public @Nullable String onReplica(ReplicaStep step) {
        Stage stage = step.stage();
        TopicImage topic =
                stage.config().transactions() ? stage.quorum().image().topic(OffsetsTopic.NAME) : null;
        if (topic == null || !step.key().equals(new PartitionKey(topic.topicId(), 0))) {
            return null;
        }
        Lineage lineage = TransactionModel.committedLineage(step);
        if (!catchUp(step, lineage) || !model.decisions().catchUp()) {
            return null;
        }
        for (Group group : groups.byId().values()) {
            for (PendingOffsets pending : group.pending().values()) {
                long producerId = pending.transaction().producerId();
                if (!model.decisions().expects(producerId, Participants.ofGroup(group.groupId()))
                        && !hasLostMarker(step, lineage, producerId)) {
                    return "no coordinator will end " + pending;
                }
            }
        }
        return null;
    }

    /** Returns whether the committed history is known. */
    private boolean catchUp(ReplicaStep step, @Nullable Lineage lineage) {
        Truth truth = step.truth();
        if (losses != truth.losses()) {
            losses = truth.losses();
            groups = Groups.NONE;
            endOffset = 0;
        }
        Consumer<ByteBuffer> visitor = batch -> BatchRecords.of(batch).forEach(this::add);
        if (step.stage().isIntact(step.key())) {
            endOffset = truth.replay(endOffset, visitor);
        } else if (lineage != null) {
            endOffset = lineage.replay(endOffset, truth.highWatermark(), visitor);
        } else {
            return false;
        }
        return true;
    }

    private boolean hasLostMarker(ReplicaStep step, @Nullable Lineage lineage, long producerId) {
        return lineage != null
                && lineage.lacked(endOffset, step.metadata().lastUncleanLeaderEpoch())
                        .anyMatch(batch -> hasMarker(batch, producerId));
    }

    private static boolean hasMarker(ByteBuffer batch, long producerId) {
        for (RecordView stored : BatchRecords.of(batch)) {
            if (decode(stored) instanceof GroupRecord.Marker marker && marker.producerId() == producerId) {
                return true;
            }
        }
        return false;
    }

    private void add(RecordView stored) {
        GroupRecord record = decode(stored);
        groups = record == null ? groups : groups.with(record);
    }

    private static @Nullable GroupRecord decode(RecordView stored) {
        return GroupRecordCodec.decode(Objects.requireNonNull(stored.keyCopy()), stored.valueCopy());
    }
}
