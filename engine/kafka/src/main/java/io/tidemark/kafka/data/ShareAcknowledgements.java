// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_ACCEPT;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_GAP;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_REJECT;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_RELEASE;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_RENEW;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_UNSPECIFIED;

import io.tidemark.v1.ShareAcknowledgeType;
import io.tidemark.v1.ShareAcknowledgement;
import io.tidemark.v1.SharePartitionRequest;
import io.tidemark.wire.ShareStates;
import java.util.List;

/** Converts Kafka's acknowledgement batches, which have one type or one for each offset, to ranges of one type. */
final class ShareAcknowledgements {
    private static final List<ShareAcknowledgeType> TYPES = List.of(
            SHARE_ACKNOWLEDGE_TYPE_GAP,
            SHARE_ACKNOWLEDGE_TYPE_ACCEPT,
            SHARE_ACKNOWLEDGE_TYPE_RELEASE,
            SHARE_ACKNOWLEDGE_TYPE_REJECT,
            SHARE_ACKNOWLEDGE_TYPE_RENEW);

    /** Each range becomes an object, and no member holds more records of one partition. */
    private static final int RANGES_MAX = ShareStates.WINDOW_MAX;

    private ShareAcknowledgements() {}

    /** Whatever is malformed becomes a range without a type, for which the engine refuses the partition's acknowledgements. */
    static void add(
            SharePartitionRequest.Builder partition,
            long firstOffset,
            long lastOffset,
            List<Byte> types,
            boolean mayRenew) {
        if (types.size() == 1) {
            add(partition, firstOffset, lastOffset + 1, typeOf(types.get(0), mayRenew));
        } else if (types.isEmpty() || lastOffset - firstOffset != types.size() - 1) {
            add(partition, firstOffset, lastOffset + 1, SHARE_ACKNOWLEDGE_TYPE_UNSPECIFIED);
        } else {
            int first = 0;
            for (int end = 1; end <= types.size(); end++) {
                if (end == types.size() || !types.get(end).equals(types.get(first))) {
                    add(partition, firstOffset + first, firstOffset + end, typeOf(types.get(first), mayRenew));
                    first = end;
                }
            }
        }
    }

    private static void add(
            SharePartitionRequest.Builder partition, long firstOffset, long endOffset, ShareAcknowledgeType type) {
        int count = partition.getAcknowledgementsCount();
        if (count <= RANGES_MAX) {
            partition.addAcknowledgements(ShareAcknowledgement.newBuilder()
                    .setFirstOffset(firstOffset)
                    .setEndOffset(endOffset)
                    .setType(count == RANGES_MAX ? SHARE_ACKNOWLEDGE_TYPE_UNSPECIFIED : type));
        }
    }

    private static ShareAcknowledgeType typeOf(byte id, boolean mayRenew) {
        return id >= 0 && id < TYPES.size() - (mayRenew ? 0 : 1) ? TYPES.get(id) : SHARE_ACKNOWLEDGE_TYPE_UNSPECIFIED;
    }
}
