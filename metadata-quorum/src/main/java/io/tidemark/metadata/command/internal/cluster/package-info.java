// SPDX-License-Identifier: Apache-2.0
/** The commands that change the configs of a group, and that begin a term. Not a public API. */
@NullMarked
package io.tidemark.metadata.command.internal.cluster;

import org.jspecify.annotations.NullMarked;
