// SPDX-License-Identifier: Apache-2.0
/** What the Kafka listener and its request handlers share: the API table, the call, endpoints and error codes. */
@NullMarked
package io.tidemark.kafka.api;

import org.jspecify.annotations.NullMarked;
