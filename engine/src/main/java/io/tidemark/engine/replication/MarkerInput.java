// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import io.tidemark.record.TransactionMarker;

/**
 * A request to end a transaction. It is answered like an acks=all write.
 *
 * @param deadlineMs when waiting for replicas ends, in the shard's clock
 */
public record MarkerInput(long replyToken, TransactionMarker marker, long deadlineMs) {}
