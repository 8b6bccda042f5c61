// SPDX-License-Identifier: Apache-2.0
/** Chooses leaders, and maintains the ISR and the eligible leader replicas. */
@NullMarked
package io.tidemark.metadata.control.internal.election;

import org.jspecify.annotations.NullMarked;
