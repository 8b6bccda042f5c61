// SPDX-License-Identifier: Apache-2.0
/** The record browser, which reads a bounded number of records and keeps a bounded part of each. */
@NullMarked
package io.tidemark.console.record;

import org.jspecify.annotations.NullMarked;
