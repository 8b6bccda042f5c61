// SPDX-License-Identifier: Apache-2.0
/** Commands that only Tidemark itself sends, and what their senders and receivers share. Not a public API. */
@NullMarked
package io.tidemark.metadata.command.internal;

import org.jspecify.annotations.NullMarked;
