// SPDX-License-Identifier: Apache-2.0
/** What the clients, the command and the restore use of each other. Not a public API. */
@NullMarked
package io.tidemark.client.internal;

import org.jspecify.annotations.NullMarked;
