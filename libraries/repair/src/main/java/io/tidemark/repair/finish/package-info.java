// SPDX-License-Identifier: Apache-2.0
/** Finishes a restore: resyncs the standbys, releases the hold on cleanup, and deletes the replaced topics. */
@NullMarked
package io.tidemark.repair.finish;

import org.jspecify.annotations.NullMarked;
