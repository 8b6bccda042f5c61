// SPDX-License-Identifier: Apache-2.0
/** Kafka's APIs for metadata, records and offsets, as an adapter over {@link io.tidemark.engine.request}. */
@NullMarked
package io.tidemark.kafka.data;

import org.jspecify.annotations.NullMarked;
