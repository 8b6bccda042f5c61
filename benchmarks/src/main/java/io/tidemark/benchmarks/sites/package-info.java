// SPDX-License-Identifier: Apache-2.0
/** One cluster across two sites and a third voter, in network namespaces with delayed links that can be cut. */
@NullMarked
package io.tidemark.benchmarks.sites;

import org.jspecify.annotations.NullMarked;
