// SPDX-License-Identifier: Apache-2.0
/** Browses and searches records. Each request reads a bounded number of them and keeps a bounded part of each. */
@NullMarked
package io.tidemark.console.record.internal;

import org.jspecify.annotations.NullMarked;
