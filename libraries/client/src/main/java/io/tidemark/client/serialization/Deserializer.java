// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.serialization;

import java.io.IOException;

/** Converts bytes to keys or values. A Kafka deserializer can be passed as {@code deserializer::deserialize}. */
@FunctionalInterface
public interface Deserializer<T> {
    /** Deserializes a value. Never called with null. */
    T deserialize(String topic, byte[] bytes) throws IOException;
}
