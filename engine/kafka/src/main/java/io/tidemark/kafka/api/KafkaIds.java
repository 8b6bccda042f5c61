// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.api;

import com.google.protobuf.ByteString;
import io.tidemark.engine.request.WireIds;
import java.util.UUID;
import org.apache.kafka.common.Uuid;

/** Converts topic ids. Kafka's zero id means "none". */
public final class KafkaIds {
    private KafkaIds() {}

    /** The same 128 bits. */
    public static Uuid toKafka(UUID id) {
        return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    /** The zero id unless there are 16 bytes. */
    public static Uuid toKafka(ByteString bytes) {
        UUID id = WireIds.fromWire(bytes);
        return id == null ? Uuid.ZERO_UUID : toKafka(id);
    }

    /** The same 128 bits. */
    public static UUID fromKafka(Uuid id) {
        return new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    /** Empty for the zero id. */
    public static ByteString toWire(Uuid id) {
        return id.equals(Uuid.ZERO_UUID) ? ByteString.EMPTY : WireIds.toWire(fromKafka(id));
    }
}
