// SPDX-License-Identifier: Apache-2.0
/** Parts of the transport that the broker wires up, and that are not offered to other programs. */
@NullMarked
package io.tidemark.engine.transport.internal;

import org.jspecify.annotations.NullMarked;
