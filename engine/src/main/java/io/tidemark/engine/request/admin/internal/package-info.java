// SPDX-License-Identifier: Apache-2.0
/** Parts of the admin operations that a broker's own extensions use. Not a public API. */
@NullMarked
package io.tidemark.engine.request.admin.internal;

import org.jspecify.annotations.NullMarked;
