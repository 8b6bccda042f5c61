// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

/** An idempotent producer that knows its id before it writes. */
public interface IdentifiedProducer {
    /** The id that its batches get. Waits for at most {@code max.block.ms}, and then throws a {@code TidemarkException}. */
    long producerId();
}
