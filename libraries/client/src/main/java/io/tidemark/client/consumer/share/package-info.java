// SPDX-License-Identifier: Apache-2.0
/** The sessions of a share consumer, without threads or I/O, so that the simulator can run them. */
@NullMarked
package io.tidemark.client.consumer.share;

import org.jspecify.annotations.NullMarked;
