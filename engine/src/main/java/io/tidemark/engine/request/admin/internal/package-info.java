// SPDX-License-Identifier: Apache-2.0
/** Parts of the admin operations that the protocol adapters and a broker's extensions share. Not a public API. */
@NullMarked
package io.tidemark.engine.request.admin.internal;

import org.jspecify.annotations.NullMarked;
