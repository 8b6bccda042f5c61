// SPDX-License-Identifier: Apache-2.0
/** The stored form of users and quotas. Not a public API. */
@NullMarked
package io.tidemark.backup.format.internal;

import org.jspecify.annotations.NullMarked;
