// SPDX-License-Identifier: Apache-2.0
/** What the control plane, the copier and the kinds of source share to find a source. Not a public API. */
@NullMarked
package io.tidemark.mirror.source.internal;

import org.jspecify.annotations.NullMarked;
