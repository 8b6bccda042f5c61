// SPDX-License-Identifier: Apache-2.0
/** Assigns partitions to the members of a group. */
@NullMarked
package io.tidemark.engine.group.internal.assign;

import org.jspecify.annotations.NullMarked;
