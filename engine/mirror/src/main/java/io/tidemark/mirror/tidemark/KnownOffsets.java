// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.tidemark;

import io.tidemark.mirror.source.SourceOffset;
import io.tidemark.v1.GroupListing;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The offsets that were last read of each group, and the digests that show whether they are still current. Thread-safe. */
final class KnownOffsets {
    /** Further groups are read every time. */
    private static final int OFFSETS_MAX = 100_000;

    /** From a source that has no digests. */
    private static final long NO_DIGEST = 0;

    private final Map<String, Read> reads = new HashMap<>();
    private final Map<String, Long> listed = new HashMap<>();
    private int offsetCount;

    private record Read(long digest, List<SourceOffset> offsets) {}

    synchronized void onListed(List<GroupListing> groups) {
        listed.clear();
        // Two brokers can list a group whose coordinator is moving.
        groups.forEach(group -> listed.merge(group.getGroupId(), group.getOffsetsDigest(), (one, other) -> NO_DIGEST));
        reads.keySet().retainAll(listed.keySet());
        offsetCount =
                reads.values().stream().mapToInt(read -> weight(read.offsets())).sum();
    }

    synchronized void onRead(String groupId, long digest, List<SourceOffset> offsets) {
        Read old = reads.remove(groupId);
        offsetCount -= old == null ? 0 : weight(old.offsets());
        if (digest != NO_DIGEST && offsetCount + weight(offsets) <= OFFSETS_MAX) {
            reads.put(groupId, new Read(digest, offsets));
            offsetCount += weight(offsets);
        }
    }

    /** The offsets at the last listing, of the groups for which they are known. */
    synchronized Map<String, List<SourceOffset>> unchanged() {
        Map<String, List<SourceOffset>> unchanged = new HashMap<>();
        reads.forEach((groupId, read) -> {
            if (listed.getOrDefault(groupId, NO_DIGEST) == read.digest()) {
                unchanged.put(groupId, read.offsets());
            }
        });
        return unchanged;
    }

    /** A range of a share group takes about as much memory as an offset. */
    private static int weight(List<SourceOffset> offsets) {
        return offsets.stream()
                .mapToInt(offset ->
                        1 + (offset.share() == null ? 0 : offset.share().getRangesCount()))
                .sum();
    }
}
