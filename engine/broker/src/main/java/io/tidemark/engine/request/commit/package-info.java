// SPDX-License-Identifier: Apache-2.0
/** Checks that a position which is committed after a failover was read in this cluster. */
@NullMarked
package io.tidemark.engine.request.commit;

import org.jspecify.annotations.NullMarked;
