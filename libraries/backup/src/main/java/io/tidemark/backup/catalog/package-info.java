// SPDX-License-Identifier: Apache-2.0
/**
 * What a repository holds and which points in time it can restore, as immutable values. Times are epoch milliseconds on
 * the source cluster's clock. The names of record components are part of the repository format.
 */
@NullMarked
package io.tidemark.backup.catalog;

import org.jspecify.annotations.NullMarked;
