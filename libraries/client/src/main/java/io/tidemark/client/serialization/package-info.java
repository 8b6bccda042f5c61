// SPDX-License-Identifier: Apache-2.0
/** Typed keys and values on top of the byte-oriented producer and consumer. */
@NullMarked
package io.tidemark.client.serialization;

import org.jspecify.annotations.NullMarked;
