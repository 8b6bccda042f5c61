// SPDX-License-Identifier: Apache-2.0
/** Security checks during a run on a secured cluster: certificate rotation, and a user who must always be denied. */
@NullMarked
package io.tidemark.chaos.security;

import org.jspecify.annotations.NullMarked;
