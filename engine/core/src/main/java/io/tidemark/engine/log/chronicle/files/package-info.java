// SPDX-License-Identifier: Apache-2.0
/** The names and byte formats of a log's files, and direct access to them. */
@NullMarked
package io.tidemark.engine.log.chronicle.files;

import org.jspecify.annotations.NullMarked;
