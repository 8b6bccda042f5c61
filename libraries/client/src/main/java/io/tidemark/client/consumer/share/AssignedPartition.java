// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer.share;

import com.google.protobuf.ByteString;
import io.tidemark.client.TopicPartition;

/** A partition of a share consumer's assignment. */
public record AssignedPartition(ByteString topicId, TopicPartition name) {}
