// SPDX-License-Identifier: Apache-2.0
/** Runs the pure coordinators of groups and transactions on their partitions. */
@NullMarked
package io.tidemark.engine.runtime.coordinator;

import org.jspecify.annotations.NullMarked;
