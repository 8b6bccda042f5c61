// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer.follow;

import io.tidemark.v1.OffsetToCommit;
import java.util.ArrayList;
import java.util.List;

/** Splits a group's offsets into commits that stay below the default size of a batch. */
public final class CommitChunks {
    /** So many have room with the longest metadata. */
    private static final int OFFSETS_MAX = 64;

    /** A share group's state can be much larger than metadata. One that exceeds this is committed alone. */
    private static final int STATE_BYTES_MAX = 128 << 10;

    private CommitChunks() {}

    public static List<List<OffsetToCommit>> of(List<OffsetToCommit> offsets) {
        List<List<OffsetToCommit>> chunks = new ArrayList<>();
        List<OffsetToCommit> chunk = new ArrayList<>();
        long bytes = 0;
        for (OffsetToCommit offset : offsets) {
            bytes += offset.getShare().getSerializedSize();
            if (chunks.isEmpty() || chunk.size() == OFFSETS_MAX || bytes > STATE_BYTES_MAX) {
                chunk = new ArrayList<>();
                chunks.add(chunk);
                bytes = offset.getShare().getSerializedSize();
            }
            chunk.add(offset);
        }
        return chunks;
    }
}
