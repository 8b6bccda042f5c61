// SPDX-License-Identifier: Apache-2.0
/** Reads and imports stored batches with their offsets and arrival times, for backups and mirrors. */
@NullMarked
package io.tidemark.client.transfer;

import org.jspecify.annotations.NullMarked;
