// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.record.CommitTimes;
import io.tidemark.v1.MirrorCut;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorPartitionStatus;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The log ends that a cut needs. A leader that starts without its source knows only its saved progress, which can be older than the
 * cut. Its log end then shows whether it has the cut's records.
 */
public final class CutEnds {
    /** The ends are part of every cut, which is a metadata entry. */
    static final int PARTITIONS_MAX = 1_000;

    private CutEnds() {}

    /** Adds the ends of the description from which the cut's time was derived. */
    public static MirrorCut.Builder addTo(MirrorCut.Builder cut, MirrorDescription mirror) {
        if (mirror.getPartitionsCount() <= PARTITIONS_MAX) {
            mirror.getPartitionsList()
                    .forEach(copy -> cut.addEndOffsets(hasReported(copy, cut.getTimeMs()) ? copy.getEndOffset() : -1));
            cut.setPartitionsDigest(digest(mirror));
        }
        return cut;
    }

    /** Tests whether one of the description's partitions is known to have every record that the cut needs. */
    public static Predicate<MirrorPartitionStatus> reaches(MirrorCut cut, MirrorDescription mirror) {
        Set<MirrorPartitionStatus> reached = new HashSet<>();
        if (cut.getEndOffsetsCount() == mirror.getPartitionsCount()
                && cut.getPartitionsDigest().equals(digest(mirror))) {
            for (int i = 0; i < cut.getEndOffsetsCount(); i++) {
                if (cut.getEndOffsets(i) >= 0 && mirror.getPartitions(i).getEndOffset() >= cut.getEndOffsets(i)) {
                    reached.add(mirror.getPartitions(i));
                }
            }
        }
        return copy -> hasReported(copy, cut.getTimeMs()) || reached.contains(copy);
    }

    private static boolean hasReported(MirrorPartitionStatus copy, long cutMs) {
        return copy.getCopiedUntilMs() - CommitTimes.CLOCK_ERROR_MS >= cutMs;
    }

    private static ByteString digest(MirrorDescription mirror) {
        String partitions = mirror.getPartitionsList().stream()
                .map(copy -> HexFormat.of().formatHex(copy.getTopicId().toByteArray()) + "-" + copy.getPartition())
                .collect(Collectors.joining(","));
        return Uuids.toBytes(UUID.nameUUIDFromBytes(partitions.getBytes(StandardCharsets.UTF_8)));
    }
}
