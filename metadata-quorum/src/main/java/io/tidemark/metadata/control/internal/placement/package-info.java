// SPDX-License-Identifier: Apache-2.0
/** Places, adds and moves replicas. */
@NullMarked
package io.tidemark.metadata.control.internal.placement;

import org.jspecify.annotations.NullMarked;
