// SPDX-License-Identifier: Apache-2.0
/** The cost of a restore from a repository that is too large to write, and whose objects are generated on demand. */
@NullMarked
package io.tidemark.benchmarks.aged;

import org.jspecify.annotations.NullMarked;
