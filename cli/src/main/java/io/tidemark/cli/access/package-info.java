// SPDX-License-Identifier: Apache-2.0
/** The commands for users, ACLs and quotas. */
@NullMarked
package io.tidemark.cli.access;

import org.jspecify.annotations.NullMarked;
