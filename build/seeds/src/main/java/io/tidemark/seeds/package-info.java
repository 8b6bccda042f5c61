// SPDX-License-Identifier: Apache-2.0
/** Makes property tests repeatable. */
@NullMarked
package io.tidemark.seeds;

import org.jspecify.annotations.NullMarked;
