// SPDX-License-Identifier: Apache-2.0
/** The object storage that holds a backup repository, and its implementation on a directory. */
@NullMarked
package io.tidemark.backup.store;

import org.jspecify.annotations.NullMarked;
