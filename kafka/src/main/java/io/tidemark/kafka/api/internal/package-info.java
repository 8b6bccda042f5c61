// SPDX-License-Identifier: Apache-2.0
/** What the listener and its request handlers know of a connection's client. Not public API. */
@NullMarked
package io.tidemark.kafka.api.internal;

import org.jspecify.annotations.NullMarked;
