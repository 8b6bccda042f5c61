// SPDX-License-Identifier: Apache-2.0
/** A node's metrics under Kafka's names, and those of share groups. Not a public API. */
@NullMarked
package io.tidemark.engine.monitor.internal;

import org.jspecify.annotations.NullMarked;
