// SPDX-License-Identifier: Apache-2.0
/** Resolves the host names of peers without depending on the name server's availability. Internal. */
@NullMarked
package io.tidemark.names;

import org.jspecify.annotations.NullMarked;
