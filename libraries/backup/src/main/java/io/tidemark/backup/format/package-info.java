// SPDX-License-Identifier: Apache-2.0
/** The objects of a repository and their encoding. This package does no I/O; see docs/reference/backup-format.md. */
@NullMarked
package io.tidemark.backup.format;

import org.jspecify.annotations.NullMarked;
