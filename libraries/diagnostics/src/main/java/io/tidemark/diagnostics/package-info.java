// SPDX-License-Identifier: Apache-2.0
/**
 * Checks a cluster through the admin client and returns typed findings. {@link io.tidemark.diagnostics.Diagnostics} is the
 * entry point: it collects the cluster's state and passes it to the individual checks.
 */
@NullMarked
package io.tidemark.diagnostics;

import org.jspecify.annotations.NullMarked;
