// SPDX-License-Identifier: Apache-2.0
/** Runs a backup, once or continuously. {@link io.tidemark.backup.run.Backup} is the entry point. */
@NullMarked
package io.tidemark.backup.run;

import org.jspecify.annotations.NullMarked;
