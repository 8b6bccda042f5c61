// SPDX-License-Identifier: Apache-2.0
/**
 * The module's entry points. Nothing in this package refers to kafka-clients, which only the subpackages use; see
 * {@link io.tidemark.kafka.KafkaClasses}.
 */
@NullMarked
package io.tidemark.kafka;

import org.jspecify.annotations.NullMarked;
