// SPDX-License-Identifier: Apache-2.0
/** Counters by topic, and Prometheus's text format. Not public API. */
@NullMarked
package io.tidemark.engine.observe.internal;

import org.jspecify.annotations.NullMarked;
