// SPDX-License-Identifier: Apache-2.0
/** The command that changes the configs of a group. Not a public API. */
@NullMarked
package io.tidemark.metadata.command.internal.group;

import org.jspecify.annotations.NullMarked;
