// SPDX-License-Identifier: Apache-2.0
package io.tidemark.record;

import java.nio.ByteBuffer;

/**
 * A batch with its {@link ArrivalStamp}.
 *
 * @param batch one whole batch between position and limit
 */
public record StampedBatch(ByteBuffer batch, long stamp) {}
