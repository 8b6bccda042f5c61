// SPDX-License-Identifier: Apache-2.0
/** Apache Kafka 3.1 or later as the source of a mirror. */
@NullMarked
package io.tidemark.kafka.source;

import org.jspecify.annotations.NullMarked;
