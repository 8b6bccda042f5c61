// SPDX-License-Identifier: Apache-2.0
/** The pure state machine of a share group in one partition (KIP-932), which runs on the partition's leader. */
@NullMarked
package io.tidemark.engine.group.share;

import org.jspecify.annotations.NullMarked;
