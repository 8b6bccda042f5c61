// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A producer for which a send begins before its record is serialized, so that no commit can pass it.
 *
 * @param <R> always {@code ProducerRecord}, whose package depends on this one
 * @param <M> always {@code RecordMetadata}
 */
public interface EncodingProducer<R, M> {
    /** Sends the record that {@code encoder} returns on the calling thread, and rethrows what it throws. */
    CompletableFuture<M> sendEncoded(Supplier<R> encoder);
}
