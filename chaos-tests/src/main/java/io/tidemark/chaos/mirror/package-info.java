// SPDX-License-Identifier: Apache-2.0
/** Two clusters of real processes with a mirror link, under faults on both clusters and on the link. */
@NullMarked
package io.tidemark.chaos.mirror;

import org.jspecify.annotations.NullMarked;
