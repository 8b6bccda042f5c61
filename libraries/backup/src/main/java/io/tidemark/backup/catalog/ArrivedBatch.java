// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

import java.nio.ByteBuffer;

/** A record batch, between the buffer's position and limit, and the time it reached the partition's leader. */
public record ArrivedBatch(ByteBuffer batch, long arrivalMs) {}
