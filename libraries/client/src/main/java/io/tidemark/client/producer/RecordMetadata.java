// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

/**
 * Where a record was written.
 *
 * @param topic topic name
 * @param partition partition number
 * @param offset the offset; -1 with acks=0, or for the retry of a batch older than the producer's last five
 * @param timestampMs the record's timestamp, milliseconds since 1970-01-01 UTC
 * @param replicaCount number of replicas known to hold the record, including the leader
 * @param flushed whether all of those replicas have fsynced it
 */
public record RecordMetadata(
        String topic, int partition, long offset, long timestampMs, int replicaCount, boolean flushed) {}
