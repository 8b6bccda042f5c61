// SPDX-License-Identifier: Apache-2.0
/**
 * Share groups on a partition's leader: sessions, fetches, acknowledgements, the writes of their state, and dead letters. All of it
 * runs on the broker's share thread.
 */
@NullMarked
package io.tidemark.engine.request.share;

import org.jspecify.annotations.NullMarked;
