// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import com.google.protobuf.ByteString;

/**
 * A partition as a request names it: by topic name, topic id or both.
 *
 * @param topic the topic name; may be empty if there is an id
 * @param topicId 16 bytes, big endian; empty to accept any topic with that name
 * @param partition the partition number
 */
public record PartitionRef(String topic, ByteString topicId, int partition) {}
