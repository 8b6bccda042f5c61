// SPDX-License-Identifier: Apache-2.0
/** What the replication core knows of tiered storage. Not a public API. */
@NullMarked
package io.tidemark.engine.replication.internal;

import org.jspecify.annotations.NullMarked;
