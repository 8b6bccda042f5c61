// SPDX-License-Identifier: Apache-2.0
/** The mutable view of the image that a decision edits. */
@NullMarked
package io.tidemark.metadata.control.internal.draft;

import org.jspecify.annotations.NullMarked;
