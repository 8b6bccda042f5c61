// SPDX-License-Identifier: Apache-2.0
/** The one runner of real processes. A {@code Workload} supplies the clients, the faults and the checks. */
@NullMarked
package io.tidemark.chaos.runner;

import org.jspecify.annotations.NullMarked;
