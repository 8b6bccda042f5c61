// SPDX-License-Identifier: Apache-2.0
/** Runs programs that were written for Kafka against a new local cluster with default settings, and checks their data. */
@NullMarked
package io.tidemark.programs;

import org.jspecify.annotations.NullMarked;
