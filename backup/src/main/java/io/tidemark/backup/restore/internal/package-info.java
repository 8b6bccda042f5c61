// SPDX-License-Identifier: Apache-2.0
/** What a restore needs of a cluster beyond the released interface. Not a public API. */
@NullMarked
package io.tidemark.backup.restore.internal;

import org.jspecify.annotations.NullMarked;
