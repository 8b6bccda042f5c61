// SPDX-License-Identifier: Apache-2.0
/** What the built-in sources offer beyond the source port. Not a public API. */
@NullMarked
package io.tidemark.mirror.source.internal;

import org.jspecify.annotations.NullMarked;
