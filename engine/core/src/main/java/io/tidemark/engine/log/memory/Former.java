// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.memory;

import io.tidemark.engine.log.EpochStart;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A {@link MemoryLog} as it was before a reset that is not flushed yet. */
record Former(
        List<MemorySegment> segments,
        List<EpochStart> epochs,
        long logStartOffset,
        long flushedEndOffset,
        long cleanedEndOffset,
        long baseOffset,
        @Nullable ByteBuffer base,
        boolean baseIsWhole) {}
