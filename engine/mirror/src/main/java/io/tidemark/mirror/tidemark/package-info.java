// SPDX-License-Identifier: Apache-2.0
/** Another Tidemark cluster as the source of a mirror. */
@NullMarked
package io.tidemark.mirror.tidemark;

import org.jspecify.annotations.NullMarked;
