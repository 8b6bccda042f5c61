// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer.share;

import io.tidemark.v1.ShareAcknowledgeType;
import io.tidemark.v1.ShareAcknowledgement;
import io.tidemark.v1.SharePartitionRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The acknowledgements of one share session that travel in one request. Not thread-safe. */
final class ShareVerdicts {
    private final Map<AssignedPartition, SortedMap<Long, Verdict>> byPartition = new LinkedHashMap<>();

    /** A gap, or a record that the application never saw, has no {@code record}. */
    private record Verdict(
            ShareAcknowledgeType type, @Nullable ShareDelivery<?> record) {}

    void add(AssignedPartition partition, long offset, ShareAcknowledgeType type, @Nullable ShareDelivery<?> record) {
        byPartition.computeIfAbsent(partition, absent -> new TreeMap<>()).put(offset, new Verdict(type, record));
    }

    boolean isEmpty() {
        return byPartition.isEmpty();
    }

    boolean hasUnseen() {
        return byPartition.values().stream()
                .flatMap(verdicts -> verdicts.values().stream())
                .anyMatch(verdict -> verdict.type == ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_UNSEEN);
    }

    Set<AssignedPartition> partitions() {
        return byPartition.keySet();
    }

    /** The records that the application has acknowledged in a partition. */
    List<ShareDelivery<?>> records(AssignedPartition partition) {
        return of(partition).values().stream()
                .map(Verdict::record)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Removes and returns the records whose lock has expired. A broker would refuse all verdicts of their partition. */
    List<ShareDelivery<?>> removeExpired(long nowMs) {
        List<ShareDelivery<?>> expired = new ArrayList<>();
        for (SortedMap<Long, Verdict> verdicts : byPartition.values()) {
            verdicts.values()
                    .removeIf(verdict -> verdict.record != null
                            && verdict.record.lockedUntilMs < nowMs
                            && expired.add(verdict.record));
        }
        byPartition.values().removeIf(Map::isEmpty);
        return expired;
    }

    /** Applies the new lock time to the records that a partition has renewed. */
    void onRenewed(AssignedPartition partition, long lockedUntilMs) {
        for (Verdict verdict : of(partition).values()) {
            if (verdict.record != null && verdict.type == ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_RENEW) {
                verdict.record.lockedUntilMs = lockedUntilMs;
            }
        }
    }

    /** A partition's verdicts, with consecutive equal ones merged. */
    SharePartitionRequest toWire(AssignedPartition partition) {
        SharePartitionRequest.Builder request = SharePartitionRequest.newBuilder()
                .setTopicId(partition.topicId())
                .setPartition(partition.name().partition());
        ShareAcknowledgement.Builder last = null;
        for (Map.Entry<Long, Verdict> each : of(partition).entrySet()) {
            long offset = each.getKey();
            if (last == null || last.getEndOffset() != offset || last.getType() != each.getValue().type) {
                last = request.addAcknowledgementsBuilder()
                        .setFirstOffset(offset)
                        .setType(each.getValue().type);
            }
            last.setEndOffset(offset + 1);
        }
        return request.build();
    }

    private SortedMap<Long, Verdict> of(AssignedPartition partition) {
        return byPartition.getOrDefault(partition, Collections.emptySortedMap());
    }
}
