// SPDX-License-Identifier: Apache-2.0
/** The rules that brokers also apply, and the draft of the image that a decision edits. Not a public API. */
@NullMarked
package io.tidemark.metadata.control.internal;

import org.jspecify.annotations.NullMarked;
