// SPDX-License-Identifier: Apache-2.0
/**
 * Opens, reads, commits to, verifies and prunes a repository in an object store. Nothing here needs a cluster.
 * Operations fail with {@code BackupException} or {@code StoreException}.
 */
@NullMarked
package io.tidemark.backup.repository;

import org.jspecify.annotations.NullMarked;
