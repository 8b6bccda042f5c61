// SPDX-License-Identifier: Apache-2.0
/** What the clients and nodes of a run did and saw. The simulator and the chaos runs record it, and the invariants check it. */
@NullMarked
package io.tidemark.chaos.history;

import org.jspecify.annotations.NullMarked;
