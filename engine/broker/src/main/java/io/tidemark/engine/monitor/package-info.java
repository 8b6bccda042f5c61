// SPDX-License-Identifier: Apache-2.0
/** Collects a node's gauges when it is scraped, and decides the in-sync probe. Nothing here runs on the data path. */
@NullMarked
package io.tidemark.engine.monitor;

import org.jspecify.annotations.NullMarked;
