// SPDX-License-Identifier: Apache-2.0
/** How the engine classifies the failures of a log's files. Not a public API. */
@NullMarked
package io.tidemark.engine.log.internal;

import org.jspecify.annotations.NullMarked;
