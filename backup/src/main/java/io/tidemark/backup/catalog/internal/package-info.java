// SPDX-License-Identifier: Apache-2.0
/** Parts of the catalog that the backup's packages share. They are not a public API. */
@NullMarked
package io.tidemark.backup.catalog.internal;

import org.jspecify.annotations.NullMarked;
