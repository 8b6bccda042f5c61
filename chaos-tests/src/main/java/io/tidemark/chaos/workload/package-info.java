// SPDX-License-Identifier: Apache-2.0
/** The clients that load a cluster while faults are injected, and the recording of their history. */
@NullMarked
package io.tidemark.chaos.workload;

import org.jspecify.annotations.NullMarked;
