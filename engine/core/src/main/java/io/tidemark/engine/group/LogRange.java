// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

/** The offsets that a partition's leader serves, from the log start to the high watermark. */
public record LogRange(long startOffset, long endOffset) {}
