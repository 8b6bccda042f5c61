// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.serialization;

import java.io.IOException;

/** Converts keys or values to bytes. A Kafka serializer can be passed as {@code serializer::serialize}. */
@FunctionalInterface
public interface Serializer<T> {
    /** Serializes a value. Never called with null. Must be thread-safe if the producer is shared. */
    byte[] serialize(String topic, T value) throws IOException;
}
