// SPDX-License-Identifier: Apache-2.0
/** Kafka's topic, config and cluster administration APIs, as adapters over {@code AdminRequests}. */
@NullMarked
package io.tidemark.kafka.admin;

import org.jspecify.annotations.NullMarked;
