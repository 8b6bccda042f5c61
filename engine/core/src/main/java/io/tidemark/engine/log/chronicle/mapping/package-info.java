// SPDX-License-Identifier: Apache-2.0
/** Memory mappings of segment files, and the holds that readers take on them. */
@NullMarked
package io.tidemark.engine.log.chronicle.mapping;

import org.jspecify.annotations.NullMarked;
