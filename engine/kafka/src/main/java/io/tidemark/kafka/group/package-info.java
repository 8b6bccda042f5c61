// SPDX-License-Identifier: Apache-2.0
/** Kafka's group and offset APIs, as adapters over {@code KafkaGroupRequests}. */
@NullMarked
package io.tidemark.kafka.group;

import org.jspecify.annotations.NullMarked;
