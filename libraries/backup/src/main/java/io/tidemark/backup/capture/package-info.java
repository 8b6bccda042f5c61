// SPDX-License-Identifier: Apache-2.0
/**
 * Decides what topic listings and fetched batches mean for the catalog: gaps, new timelines and completeness. Time is an
 * argument, and nothing here does I/O or starts a thread.
 */
@NullMarked
package io.tidemark.backup.capture;

import org.jspecify.annotations.NullMarked;
