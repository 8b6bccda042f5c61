// SPDX-License-Identifier: Apache-2.0
/** File operations that survive a power failure. Internal. */
@NullMarked
package io.tidemark.disk;

import org.jspecify.annotations.NullMarked;
