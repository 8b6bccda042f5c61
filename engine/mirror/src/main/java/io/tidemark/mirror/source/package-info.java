// SPDX-License-Identifier: Apache-2.0
/** The port through which a mirror reads another cluster. */
@NullMarked
package io.tidemark.mirror.source;

import org.jspecify.annotations.NullMarked;
