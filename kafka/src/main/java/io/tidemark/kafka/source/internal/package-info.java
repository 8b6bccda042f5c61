// SPDX-License-Identifier: Apache-2.0
/** The Kerberos login at a Kafka source. */
@NullMarked
package io.tidemark.kafka.source.internal;

import org.jspecify.annotations.NullMarked;
