// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import com.google.protobuf.InvalidProtocolBufferException;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.GroupMarkerValue;
import io.tidemark.v1.GroupPendingOffset;
import io.tidemark.v1.GroupPendingValue;
import io.tidemark.v1.GroupProducerKey;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** The part of {@link GroupRecordCodec} for transactions. */
final class PendingRecordCodec {
    private PendingRecordCodec() {}

    static GroupProducerKey key(String groupId, long producerId) {
        return GroupProducerKey.newBuilder()
                .setGroupId(groupId)
                .setProducerId(producerId)
                .build();
    }

    static GroupPendingValue value(PendingOffsets pending) {
        GroupPendingValue.Builder value = GroupPendingValue.newBuilder()
                .setTransactionalId(pending.transaction().transactionalId())
                .setProducerEpoch(pending.transaction().producerEpoch())
                .setNumber(pending.transaction().number())
                .setSinceMs(pending.sinceMs());
        pending.offsets()
                .forEach((key, entry) -> value.addOffsets(GroupPendingOffset.newBuilder()
                        .setTopicId(Uuids.toBytes(key.topicId()))
                        .setPartition(key.partition())
                        .setOffset(GroupRecordCodec.toWire(entry.offset()))
                        .setOrder(entry.order())));
        return value.build();
    }

    static GroupMarkerValue value(GroupRecord.LastMarker marker) {
        return GroupMarkerValue.newBuilder()
                .setNumber(marker.number())
                .setTimeMs(marker.timeMs())
                .build();
    }

    static GroupRecord pending(GroupProducerKey key, byte @Nullable [] value) throws InvalidProtocolBufferException {
        if (value == null) {
            return new GroupRecord.Pending(key.getGroupId(), key.getProducerId(), null);
        }
        GroupPendingValue parsed = GroupPendingValue.parseFrom(value);
        TreePMap<PartitionKey, PendingOffsets.Entry> offsets = TreePMap.empty();
        for (GroupPendingOffset each : parsed.getOffsetsList()) {
            offsets = offsets.plus(
                    new PartitionKey(GroupRecordCodec.fromWire(each.getTopicId()), each.getPartition()),
                    new PendingOffsets.Entry(GroupRecordCodec.fromWire(each.getOffset()), each.getOrder()));
        }
        PendingOffsets.Transaction transaction = new PendingOffsets.Transaction(
                parsed.getTransactionalId(), key.getProducerId(), parsed.getProducerEpoch(), parsed.getNumber());
        return new GroupRecord.Pending(
                key.getGroupId(), key.getProducerId(), new PendingOffsets(transaction, parsed.getSinceMs(), offsets));
    }

    static GroupRecord marker(GroupProducerKey key, byte @Nullable [] value) throws InvalidProtocolBufferException {
        GroupMarkerValue parsed = value == null ? null : GroupMarkerValue.parseFrom(value);
        return new GroupRecord.Marker(
                key.getProducerId(),
                parsed == null ? null : new GroupRecord.LastMarker(parsed.getNumber(), parsed.getTimeMs()));
    }
}
