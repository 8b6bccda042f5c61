// SPDX-License-Identifier: Apache-2.0
/** Cross-cluster mirroring, as an extension of the target's brokers. */
@NullMarked
package io.tidemark.mirror;

import org.jspecify.annotations.NullMarked;
