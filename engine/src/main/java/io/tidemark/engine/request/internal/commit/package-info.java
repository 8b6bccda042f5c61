// SPDX-License-Identifier: Apache-2.0
/** Checks that a position which is committed after a failover was read in this cluster. Not a public API. */
@NullMarked
package io.tidemark.engine.request.internal.commit;

import org.jspecify.annotations.NullMarked;
