// SPDX-License-Identifier: Apache-2.0
/** A node's metrics under Kafka's names. Not public API. */
@NullMarked
package io.tidemark.engine.monitor.internal.kafka;

import org.jspecify.annotations.NullMarked;
