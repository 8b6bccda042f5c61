// SPDX-License-Identifier: Apache-2.0
/** The result of a run: its verdict and its report page. */
@NullMarked
package io.tidemark.chaos.report;

import org.jspecify.annotations.NullMarked;
