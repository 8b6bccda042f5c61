// SPDX-License-Identifier: Apache-2.0
/** Reads the cluster on demand and shares the results between views and browser tabs. */
@NullMarked
package io.tidemark.console.source;

import org.jspecify.annotations.NullMarked;
