// SPDX-License-Identifier: Apache-2.0
/** What the control plane, the copier and the built-in sources share beyond the source port. Not a public API. */
@NullMarked
package io.tidemark.mirror.source.internal;

import org.jspecify.annotations.NullMarked;
