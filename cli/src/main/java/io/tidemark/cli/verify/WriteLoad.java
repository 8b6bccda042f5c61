// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.verify;

import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.RecordMetadata;

/** The records of a {@link PacedWriter}, numbered from 0. Outcomes arrive on the producer's threads and must not block. */
@FunctionalInterface
public interface WriteLoad {
    /** Creates a record. Called once for each number, in order. */
    ProducerRecord next(long number) throws Exception;

    /** A record was acknowledged. {@code sentNanos} is the {@link System#nanoTime} at which it was passed to the producer. */
    default void onAcknowledged(long number, long sentNanos, RecordMetadata written) {}

    /** A write failed. The record may or may not be in the log. */
    default void onFailed(Throwable failure) {}
}
