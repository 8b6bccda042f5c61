// SPDX-License-Identifier: Apache-2.0
/** Admin calls that only the command and the restore make. Not a public API. */
@NullMarked
package io.tidemark.client.admin.internal;

import org.jspecify.annotations.NullMarked;
