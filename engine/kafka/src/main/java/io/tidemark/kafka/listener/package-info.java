// SPDX-License-Identifier: Apache-2.0
/** Kafka connections: framing, memory budgets, request order and dispatch. */
@NullMarked
package io.tidemark.kafka.listener;

import org.jspecify.annotations.NullMarked;
