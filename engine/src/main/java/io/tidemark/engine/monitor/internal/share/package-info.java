// SPDX-License-Identifier: Apache-2.0
/** The metrics of share groups. Not a public API. */
@NullMarked
package io.tidemark.engine.monitor.internal.share;

import org.jspecify.annotations.NullMarked;
