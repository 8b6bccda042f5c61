// SPDX-License-Identifier: Apache-2.0
/** What the modules share about stored batches. Not a public API. */
@NullMarked
package io.tidemark.record.internal;

import org.jspecify.annotations.NullMarked;
