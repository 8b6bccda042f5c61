// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.serialization;

import io.tidemark.client.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * A deserialized record.
 *
 * @param key the key; null if the record has none
 * @param value the value; null for a tombstone
 * @param raw the record as read, with its topic, partition, offset, timestamp and headers
 */
public record TypedRecord<K, V>(@Nullable K key, @Nullable V value, ConsumerRecord raw) {}
