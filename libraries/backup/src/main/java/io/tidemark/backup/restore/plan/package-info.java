// SPDX-License-Identifier: Apache-2.0
/** Decides what a restore writes. A plan depends only on the backup's contents, the target's state and the options. */
@NullMarked
package io.tidemark.backup.restore.plan;

import org.jspecify.annotations.NullMarked;
