// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Converts version 0 of ListOffsets, which Kafka 4's classes lack, to and from version 1. Burrow before 1.9.4 sends no other. */
final class OldListOffsets {
    static final short PARSED_VERSION = 1;

    private static final int PARTITION_MAX_BYTES = 18;

    private OldListOffsets() {}

    static boolean matches(ApiKeys key, short version) {
        return key == ApiKeys.LIST_OFFSETS && version == 0;
    }

    /** Drops each partition's limit on the number of offsets, since a response has one. Throws if the body is malformed. */
    static ByteBuffer upgradeRequest(ByteBuffer body) {
        ByteBuffer in = body.duplicate();
        ByteBuffer out = ByteBuffer.allocate(in.remaining()).putInt(in.getInt());
        for (int topics = copyCount(in, out); topics > 0; topics--) {
            byte[] name = new byte[in.getShort()];
            in.get(name);
            out.putShort((short) name.length).put(name);
            for (int partitions = copyCount(in, out); partitions > 0; partitions--) {
                out.putInt(in.getInt()).putLong(in.getLong());
                in.getInt();
            }
        }
        return out.flip();
    }

    private static int copyCount(ByteBuffer in, ByteBuffer out) {
        int count = in.getInt();
        out.putInt(count);
        return count;
    }

    /** The response's frame, with its length prefix. */
    static ByteBuffer encodeResponse(int correlationId, ListOffsetsResponseData response) {
        int maxBytes = 3 * Integer.BYTES;
        for (var topic : response.topics()) {
            maxBytes += Short.BYTES + topic.name().getBytes(StandardCharsets.UTF_8).length + Integer.BYTES;
            maxBytes += PARTITION_MAX_BYTES * topic.partitions().size();
        }
        ByteBuffer out = ByteBuffer.allocate(maxBytes).putInt(0).putInt(correlationId);
        out.putInt(response.topics().size());
        for (var topic : response.topics()) {
            byte[] name = topic.name().getBytes(StandardCharsets.UTF_8);
            out.putShort((short) name.length)
                    .put(name)
                    .putInt(topic.partitions().size());
            for (var partition : topic.partitions()) {
                out.putInt(partition.partitionIndex()).putShort(partition.errorCode());
                if (partition.offset() < 0) {
                    out.putInt(0);
                } else {
                    out.putInt(1).putLong(partition.offset());
                }
            }
        }
        return out.putInt(0, out.position() - Integer.BYTES).flip();
    }
}
