// SPDX-License-Identifier: Apache-2.0
/** Inline SVG charts for the benchmark and chaos reports. Depends only on the JDK and is not part of the distribution. */
@NullMarked
package io.tidemark.charts;

import org.jspecify.annotations.NullMarked;
