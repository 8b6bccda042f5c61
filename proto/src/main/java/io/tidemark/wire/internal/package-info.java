// SPDX-License-Identifier: Apache-2.0
/** Rules on wire messages that brokers and clients share. Not a public API: it can change in any release. */
@NullMarked
package io.tidemark.wire.internal;

import org.jspecify.annotations.NullMarked;
