// SPDX-License-Identifier: Apache-2.0
/** What a backup reads from: a port, and its implementation on the client API. */
@NullMarked
package io.tidemark.backup.source;

import org.jspecify.annotations.NullMarked;
