// SPDX-License-Identifier: Apache-2.0
/** Restores topics and group offsets from a repository. Start with {@link io.tidemark.backup.restore.Restore}. */
@NullMarked
package io.tidemark.backup.restore;

import org.jspecify.annotations.NullMarked;
