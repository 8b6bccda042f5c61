// SPDX-License-Identifier: Apache-2.0
/** Admin operations that the protocol adapters share. Not a public API. */
@NullMarked
package io.tidemark.engine.request.admin.internal;

import org.jspecify.annotations.NullMarked;
