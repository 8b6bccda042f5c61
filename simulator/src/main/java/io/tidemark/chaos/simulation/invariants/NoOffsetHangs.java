// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.simulation.invariants;

import io.tidemark.chaos.simulation.cluster.Stage;
import io.tidemark.engine.group.Group;
import io.tidemark.engine.group.GroupRecord;
import io.tidemark.engine.group.GroupRecordCodec;
import io.tidemark.engine.group.Groups;
import io.tidemark.engine.group.PendingOffsets;
import io.tidemark.engine.runtime.OffsetsTopic;
import io.tidemark.engine.transaction.Participants;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.RecordView;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Whatever is pending in a group has a marker coming. */
final class NoOffsetHangs implements Invariant {
    private final TransactionModel model;
    private Groups groups = Groups.NONE;
    private long endOffset;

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
        if (topic == null || !step.key().equals(new PartitionKey(topic.topicId(), 0)) || !stage.isIntact(step.key())) {
            return null;
        }
        endOffset =
                step.truth().replay(endOffset, batch -> BatchRecords.of(batch).forEach(this::add));
        if (!model.decisions().catchUp()) {
            return null;
        }
        for (Group group : groups.byId().values()) {
            for (PendingOffsets pending : group.pending().values()) {
                if (!model.decisions()
                        .expects(pending.transaction().producerId(), Participants.ofGroup(group.groupId()))) {
                    return "no coordinator will end " + pending;
                }
            }
        }
        return null;
    }

    private void add(RecordView stored) {
        GroupRecord record = GroupRecordCodec.decode(Objects.requireNonNull(stored.keyCopy()), stored.valueCopy());
        groups = record == null ? groups : groups.with(record);
    }
}
