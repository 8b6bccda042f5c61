// SPDX-License-Identifier: Apache-2.0
/** A soak test of a fault-free cluster on a machine with saturated CPUs. No node may be falsely declared dead. */
@NullMarked
package io.tidemark.chaos.soak;

import org.jspecify.annotations.NullMarked;
