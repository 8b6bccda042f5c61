// SPDX-License-Identifier: Apache-2.0
/** What a broker tracks and reports about its replicas. */
@NullMarked
package io.tidemark.engine.runtime.replica;

import org.jspecify.annotations.NullMarked;
