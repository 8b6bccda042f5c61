// SPDX-License-Identifier: Apache-2.0
/** Fault injection. Each nemesis injects one kind of fault, collects evidence that it took effect, and heals it. */
@NullMarked
package io.tidemark.chaos.fault;

import org.jspecify.annotations.NullMarked;
