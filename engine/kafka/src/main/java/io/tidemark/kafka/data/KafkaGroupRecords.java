// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import com.google.protobuf.ByteString;
import io.tidemark.engine.group.ClassicGroup;
import io.tidemark.engine.group.ClassicMember;
import io.tidemark.engine.group.ClassicState;
import io.tidemark.engine.group.CommittedOffset;
import io.tidemark.engine.group.Group;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * The keys and values that Kafka stores in {@code __consumer_offsets}. Each value has the lowest version that loses none of its
 * content, because lag monitors drop the versions that they do not know.
 */
final class KafkaGroupRecords {
    private static final short OFFSET_KEY = 1;
    private static final short GROUP_KEY = 2;
    private static final short OFFSET_WITH_EXPIRY = 1;
    private static final short OFFSET_WITH_EPOCH = 3;
    private static final short GROUP_OF_DYNAMIC_MEMBERS = 1;
    private static final short GROUP_WITH_INSTANCES = 3;

    /** More than the numbers and length prefixes of any key, value or member. */
    private static final int FIXED_MAX_BYTES = 32;

    private static final int CHAR_MAX_BYTES = 3;

    private KafkaGroupRecords() {}

    static ByteBuffer offsetKey(String groupId, String topic, int partition) {
        ByteBuffer out = ByteBuffer.allocate(maxBytes(groupId, topic)).putShort(OFFSET_KEY);
        putString(out, groupId);
        putString(out, topic);
        return out.putInt(partition).flip();
    }

    static ByteBuffer offsetValue(CommittedOffset offset) {
        boolean expires = offset.expireTimestampMs() != CommittedOffset.NO_EXPIRY_TIME;
        ByteBuffer out = ByteBuffer.allocate(maxBytes(offset.metadata()))
                .putShort(expires ? OFFSET_WITH_EXPIRY : OFFSET_WITH_EPOCH)
                .putLong(offset.offset());
        if (!expires) {
            out.putInt(offset.isMirrored() ? -1 : offset.leaderEpoch());
        }
        putString(out, offset.metadata());
        out.putLong(offset.commitTimestampMs());
        return (expires ? out.putLong(offset.expireTimestampMs()) : out).flip();
    }

    static ByteBuffer groupKey(String groupId) {
        ByteBuffer out = ByteBuffer.allocate(maxBytes(groupId)).putShort(GROUP_KEY);
        putString(out, groupId);
        return out.flip();
    }

    /** The memory that {@link #groupValue} allocates. */
    static long groupValueMaxBytes(Group group) {
        ClassicGroup classic = group.classic();
        long bytes = maxBytes(classic.protocolType(), group.assignor(), leaderId(classic));
        for (var each : classic.members().entrySet()) {
            ClassicMember member = each.getValue();
            bytes += maxBytes(each.getKey(), member.instanceId(), member.clientId(), member.clientHost());
            bytes += member.metadata(group.assignor()).size();
            bytes += classic.assignment(each.getKey()).size();
        }
        return bytes;
    }

    /** For a classic group that is stable or empty. */
    static ByteBuffer groupValue(Group group, long timestampMs) {
        ClassicGroup classic = group.classic();
        boolean hasInstances = classic.members().values().stream()
                .anyMatch(member -> !member.instanceId().isEmpty());
        ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(groupValueMaxBytes(group)))
                .putShort(hasInstances ? GROUP_WITH_INSTANCES : GROUP_OF_DYNAMIC_MEMBERS);
        putString(out, classic.protocolType());
        out.putInt(group.groupEpoch());
        putNullIfEmpty(out, group.assignor());
        putNullIfEmpty(out, leaderId(classic));
        if (hasInstances) {
            out.putLong(timestampMs);
        }
        out.putInt(classic.members().size());
        classic.members().forEach((memberId, member) -> {
            putString(out, memberId);
            if (hasInstances) {
                putNullIfEmpty(out, member.instanceId());
            }
            putString(out, member.clientId());
            putString(out, member.clientHost());
            out.putInt(member.rebalanceTimeoutMs()).putInt(member.sessionTimeoutMs());
            putBytes(out, member.metadata(group.assignor()));
            putBytes(out, classic.assignment(memberId));
        });
        return out.flip();
    }

    private static String leaderId(ClassicGroup classic) {
        ClassicState state = Objects.requireNonNull(classic.state());
        return state.leaderId();
    }

    private static int maxBytes(String... texts) {
        int bytes = FIXED_MAX_BYTES;
        for (String text : texts) {
            bytes += CHAR_MAX_BYTES * text.length();
        }
        return bytes;
    }

    /** Truncates what Kafka's length field cannot hold, such as a long client id whose invalid bytes were replaced. */
    private static void putString(ByteBuffer out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        short length = (short) Math.min(bytes.length, Short.MAX_VALUE);
        out.putShort(length).put(bytes, 0, length);
    }

    private static void putNullIfEmpty(ByteBuffer out, String text) {
        if (text.isEmpty()) {
            out.putShort((short) -1);
        } else {
            putString(out, text);
        }
    }

    private static void putBytes(ByteBuffer out, ByteString bytes) {
        bytes.copyTo(out.putInt(bytes.size()));
    }
}
