// SPDX-License-Identifier: Apache-2.0
/** A continuous backup during a chaos run, and the check of its restore. */
@NullMarked
package io.tidemark.chaos.backup;

import org.jspecify.annotations.NullMarked;
